import { AtelierError, ignoring } from '../../errors.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'
import { outputFiles } from './output-files.ts'
import { onStorage } from './storage.ts'

type StoredJob = Pick<WorkbenchJob, 'id' | 'node' | 'state' | 'outputBytes'>

/** Throws OUTPUT_REMOVED if a job has ended on a node that has left the cluster, and only that node had its output. */
export function requireOutputNode(job: StoredJob, isMember: (node: string) => boolean): void {
  if (!isFinalJob(job.state) || isMember(job.node)) return
  const message = `The output of this job was stored on the server ${job.node}, which has left the cluster.`
  throw new AtelierError('OUTPUT_REMOVED', message)
}

/** Throws OUTPUT_REMOVED if a job has printed something that is not below `root`. It would look as if it had printed nothing. */
export async function requireOutputFile(job: StoredJob, root: string): Promise<void> {
  if (!job.outputBytes) return
  const { output } = outputFiles(root, job.id)
  if (await onStorage((fs) => fs.stat(output)).catch(ignoring('ENOENT'))) return
  const message = `The output of this job is missing. Its server ${job.node} may have been replaced, or its storage is not mounted.`
  throw new AtelierError('OUTPUT_REMOVED', message)
}
