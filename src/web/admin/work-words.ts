import type { RunningJson } from '../../api/admin/dashboard-json.ts'
import { JOB_KINDS } from '../../jobs/workbench-job.ts'
import { IDE_NAMES, IDE_TITLES } from '../../config/ide-names.ts'
import { KIND_LOOKS } from '../jobs/job-kinds.ts'

export const KIND_OPTIONS = [
  { value: null, label: 'Sessions and jobs' },
  { value: 'session', label: 'Sessions' },
  { value: 'job', label: 'Jobs' },
] as const

/** Returns the title of the IDE, or the kind of job. */
export function whatRuns({ what }: Pick<RunningJson, 'what'>): string {
  const ide = IDE_NAMES.find((each) => each === what)
  if (ide !== undefined) return IDE_TITLES[ide]
  const kind = JOB_KINDS.find((each) => each === what)
  return kind === undefined ? what : KIND_LOOKS[kind].title
}

export type NamedWork = Pick<RunningJson, 'kind' | 'name' | 'user' | 'what'>

export type StoppableWork = NamedWork & Pick<RunningJson, 'id' | 'run'>

/** Names a session or job in a sentence: `the session “thesis” of alice`. */
export function workName({ kind, name, user, what }: NamedWork): string {
  return `the ${kind} ${name === null ? whatRuns({ what }) : `“${name}”`} of ${user}`
}
