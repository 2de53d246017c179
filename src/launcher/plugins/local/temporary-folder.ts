import { spawn } from 'node:child_process'
import { existsSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { programText } from '../../../system/program-text.ts'
import { isWorkbenchJob } from '../../service/plugin-requests.ts'
import type { JobRecord } from '../kit/job-record.ts'

const REMOVE = programText(new URL('remove-temporary.sh', import.meta.url))

/** In order of preference, because sites give /tmp more room if it is on disk. */
const PARENTS = ['/tmp', '/var/tmp']
/** tmpfs and ramfs in statfs(2). Their files count toward the memory limit of the job that writes them. */
const IN_MEMORY = [0x01021994, 0x858458f6]

/** Returns the path for the TMPDIR of a job, on a disk if possible. It is short, because programs put sockets there. */
export function temporaryFolder(id: string, parents = PARENTS): string {
  const isOnDisk = (parent: string) =>
    existsSync(parent) && !IN_MEMORY.includes(statfsSync(parent).type)
  return folderIn(parents.find(isOnDisk) ?? '/tmp', id)
}

type TemporaryUser = Pick<JobRecord, 'id' | 'uid' | 'tags' | 'temporaryOf'>

/**
 * Knows which jobs use which TMPDIR. The Workbench jobs of an account that overlap share one, so that a lock there keeps the
 * second job out. A folder is named after its first job, and removed after its last.
 */
export class TemporaryFolders {
  readonly #users = new Map<string, TemporaryUser>()

  /** Returns the id after which the folder of a new job is named, and holds that folder. */
  join(job: TemporaryUser): string {
    const shares = (other: TemporaryUser) => other.uid === job.uid && isWorkbenchJob(other)
    const other = isWorkbenchJob(job) ? this.#users.values().find(shares) : undefined
    const temporaryOf = nameOf(other ?? job)
    this.hold({ ...job, temporaryOf })
    return temporaryOf
  }

  /** Holds the folder of a job that has not ended. */
  hold(job: TemporaryUser): void {
    this.#users.set(job.id, job)
  }

  /** Begins to remove the folder of a job, unless another job holds it. */
  release(id: string): void {
    const name = nameOf(this.#users.get(id) ?? { id })
    this.#users.delete(id)
    if (!this.#users.values().some((other) => nameOf(other) === name)) removeFolder(name)
  }
}

function nameOf({ id, temporaryOf }: Pick<TemporaryUser, 'id' | 'temporaryOf'>): string {
  return temporaryOf ?? id
}

/** That may take long, so the process outlives the plugin. */
function removeFolder(id: string): void {
  const folders = PARENTS.map((parent) => folderIn(parent, id)).filter((each) => existsSync(each))
  if (folders.length === 0) return
  spawn('/bin/sh', ['-c', REMOVE, 'remove-temporary', ...folders], {
    cwd: '/',
    detached: true,
    stdio: 'ignore',
  })
    .on('error', () => {})
    .unref()
}

/** systemd/tmpfiles.d/atelier.conf has this name too. */
function folderIn(parent: string, id: string): string {
  return join(parent, `atelier-tmp-${id}`)
}
