import { hash } from './record.ts'
import type { PlanInput, WriteAction } from './step.ts'

type State = Pick<PlanInput, 'server' | 'record'>

/** True if the file has a content that setup has given it. */
export function isUnedited({ server, record }: State, path: string): boolean {
  const present = server.read(path)
  return present !== undefined && (record?.files[path] ?? []).includes(hash(present))
}

/** Decides what happens to a file, much as dpkg does for a configuration file. */
export function decideWrite(state: State, action: WriteAction): 'write' | 'skip' | 'conflict' {
  const { path, content, existing } = action
  const present = state.server.read(path)
  if (present === undefined) return 'write'
  if (existing === 'keep') return 'skip'
  const planned = typeof content === 'string' || Buffer.isBuffer(content) ? hash(content) : ''
  if (planned === hash(present)) return 'skip'
  if (existing === 'replace' || isUnedited(state, path)) return 'write'
  // The administrator has edited the file, and setup has nothing new for it.
  return planned === state.record?.files[path]?.at(-1) ? 'skip' : 'conflict'
}

export function describeFileConflict({ record }: State, path: string): string {
  return record?.files[path] === undefined
    ? `${path} exists already, and setup did not write it. Move it away.`
    : `${path} was edited, so setup does not replace it. Move it away, and repeat your changes afterwards.`
}
