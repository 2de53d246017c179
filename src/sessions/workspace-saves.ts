import type { Run } from '../launcher/service/job.ts'
import { savesWorkspace, type Session } from './session.ts'

/** How long a save that has begun may pause, in ms. A file server may need this long to accept the last gigabytes. */
const PAUSE_MS = 60_000
/** How long a save may take, in ms. A session is untrusted, and could otherwise report progress forever. */
const MAX_MS = 2 * 3_600_000

/** Tells the owner of a stopped session that its variables are gone. */
export const NOT_SAVED =
  'R could not save its workspace. If you start the session again, it has the workspace of its previous stop, if any.'

/** What a node knows about the save of a stopping session. Times are in ms of running time. */
export interface Save {
  readonly bytes: number
  readonly beganAt: number
  /** When `bytes` last grew. */
  readonly grewAt: number
}

/** Adds a report of the IDE to what is known. Returns undefined as long as the IDE has saved nothing. */
export function withReport(save: Save | undefined, bytes: number, now: number): Save | undefined {
  if (bytes <= (save?.bytes ?? 0)) return save
  return { bytes, beganAt: save?.beganAt ?? now, grewAt: now }
}

/** True while a session must not be killed, because its save makes progress. */
export function isSaving(save: Save | undefined, now: number): boolean {
  return save !== undefined && now - save.grewAt <= PAUSE_MS && now - save.beganAt <= MAX_MS
}

/** Tells the owner of a stopping session how far its save is. */
export function savingSentence({ bytes }: Save): string {
  const size = bytes < 1e9 ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`
  return `R is saving its workspace: ${size} so far.`
}

/** True if the run of a session that was in use has ended without saving the workspace. */
export function losesWorkspace(
  session: Pick<Session, 'ide' | 'location'>,
  { exitCode }: Pick<Run, 'exitCode'>,
): boolean {
  return savesWorkspace(session) && session.location !== null && exitCode !== 0
}
