import { asAtelierError } from '../../errors.ts'
import type { Need } from '../../sessions/helper/next-helper-step.ts'
import { parseUsedPrograms, type UsedProgram } from '../../environments/used-programs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

// A job notes its Python and R in a file in the home directory. Its output belongs to the user's program, and it has no
// other connection to the node. All jobs of a day share a file, because file servers limit the number of files.

/** How much of a day's file is read, from its end: enough for a job every five seconds. */
const MAX_BYTES = 4 * 1_048_576

export interface JobProgramsDeps {
  readonly homeOf: (user: string) => Promise<string>
  /** Opens files with the permissions of a user. */
  readonly fileServers: {
    open(
      user: string,
      request: { readonly operation: string; readonly ask: object; readonly need: Need },
    ): Promise<{ readonly body: AsyncIterable<Buffer> }>
  }
}

/** Returns the file for the jobs that were submitted on this day. */
export function programsFile(home: string, createdAt: Date): string {
  return `${home}/.local/state/atelier/job-programs/${createdAt.toISOString().slice(0, 10)}`
}

export function programsMark(id: string): string {
  return `${id} `
}

/** Returns the Python and R that a job has noted; empty if it has noted none. Throws LAUNCHER_UNAVAILABLE. */
export async function readJobPrograms(
  { id, user, createdAt, submittedAt, kind }: WorkbenchJob,
  deps: JobProgramsDeps,
): Promise<readonly UsedProgram[]> {
  if (submittedAt === null || kind === 'command') return []
  const text = await readNotes(user, programsFile(await deps.homeOf(user), createdAt), deps)
  return parseUsedPrograms(text, programsMark(id))
}

/** Returns the end of a file that jobs have written; empty if it cannot be read. Throws LAUNCHER_UNAVAILABLE. */
export async function readNotes(
  user: string,
  path: string,
  { fileServers }: JobProgramsDeps,
): Promise<string> {
  const ask = { path, range: `bytes=-${MAX_BYTES}` }
  const chunks: Buffer[] = []
  let size = 0
  try {
    for await (const chunk of (
      await fileServers.open(user, { operation: 'read', ask, need: 'glance' })
    ).body) {
      chunks.push(chunk)
      size += chunk.length
      if (size > MAX_BYTES) break
    }
  } catch (error) {
    if (asAtelierError(error).code === 'LAUNCHER_UNAVAILABLE') throw error
  }
  return Buffer.concat(chunks).toString()
}
