import { sweepOutcome } from '../../jobs/groups/sweep-words.ts'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import { CommandFailure } from '../failure.ts'
import { ambiguity, findNamed } from './find-named.ts'
import type { JobClients } from './job-clients.ts'
import type { OwnJob } from './own-jobs.ts'

/** How many jobs that contain a text are searched for a name or the beginning of an id. */
const MAX_SEARCHED = 1000
const ID = /^[0-9a-z]{12}$/
/** A server of an earlier release has no route for sweeps. */
const MISSING = ['JOB_NOT_FOUND', 'SWEEP_NOT_FOUND', 'NOT_FOUND']

/** What a command does with the job or the sweep that has this id. */
export interface WorkActions<T> {
  readonly job: (id: string) => Promise<T>
  readonly sweep: (id: string) => Promise<T>
}

interface Work {
  readonly kind: 'job' | 'sweep'
  readonly id: string
}

interface Candidate extends Work {
  readonly name: string | null
  readonly createdAt: string
  readonly outcome: string
}

type Clients = Pick<JobClients, 'jobs' | 'sweeps'>

/**
 * Acts on the job or sweep that a user means by an id, a name or the beginning of an id. It tries the text as an id first,
 * because that needs no right to list jobs, and also finds those of other users. With `prefersUnfinished`, a name of several
 * means the only one that has not ended.
 */
export async function withWork<T>(
  clients: Clients,
  text: string,
  actions: WorkActions<T>,
  { prefersUnfinished = false } = {},
): Promise<T> {
  if (text === '') throw new CommandFailure('JOB_NOT_FOUND', 'The id of the job is empty.')
  for (const action of ID.test(text) ? [actions.job, actions.sweep] : [actions.job]) {
    try {
      return await action(text)
    } catch (error) {
      if (!(error instanceof CommandFailure) || !MISSING.includes(error.code)) throw error
    }
  }
  const { kind, id } = await search(clients, text, prefersUnfinished)
  return actions[kind](id)
}

/** Like `withWork`, for one after the other. It finds all of several first, so that a mistyped one changes nothing. */
export async function withEachWork(
  clients: Clients,
  texts: readonly string[],
  actions: WorkActions<void>,
): Promise<void> {
  const [only] = texts
  if (only !== undefined && texts.length === 1) return withWork(clients, only, actions)
  for (const { kind, id } of await findWork(clients, texts)) await actions[kind](id)
}

/** Returns the different jobs and sweeps that these texts mean; see `withWork`. */
export async function findWork(
  clients: Clients,
  texts: readonly string[],
  options?: { readonly prefersUnfinished: boolean },
): Promise<readonly Work[]> {
  const finders: WorkActions<Work> = {
    job: async (id) => ({ kind: 'job', id: (await clients.jobs.get(id)).id }),
    sweep: async (id) => ({ kind: 'sweep', id: (await clients.sweeps.get(id)).id }),
  }
  const byId = new Map<string, Work>()
  for (const text of texts) {
    const work = await withWork(clients, text, finders, options)
    byId.set(work.id, work)
  }
  return [...byId.values()]
}

async function search({ jobs }: Clients, text: string, prefersUnfinished: boolean): Promise<Work> {
  const { items, hasMore } = await jobs.list({ q: text, onePerSweep: 'true', limit: MAX_SEARCHED })
  const named = matchCandidates(toCandidates(items), text)
  const unfinished = named.filter(({ outcome }) => outcome === 'Pending' || outcome === 'Running')
  const matches = prefersUnfinished && unfinished.length === 1 ? unfinished : named
  if (matches.length > 1) {
    throw ambiguity('job', text, {
      matches,
      describe: ({ createdAt, outcome }) => `${formatTime(createdAt)}  ${outcome}`,
    })
  }
  const hint = `To see your jobs, run: ${ownCommand('job list')}`
  if (hasMore)
    throw new CommandFailure(
      'JOB_AMBIGUOUS',
      `Too many jobs contain ${text}, so use an id. ${hint}`,
    )
  const [work] = matches
  if (work === undefined)
    throw new CommandFailure('JOB_NOT_FOUND', `There is no job ${text}. ${hint}`)
  return work
}

/** A name may lack the ending of its file. */
function matchCandidates(candidates: readonly Candidate[], text: string): readonly Candidate[] {
  const matches = findNamed(candidates, text)
  if (matches.length > 0) return matches
  return findNamed(
    candidates.map((work) => ({ ...work, name: work.name?.replace(/\.\w+$/, '') ?? null })),
    text,
  )
}

/** A name means a whole sweep, and the newest one of a job and its repetitions. `jobs` begins with the newest. */
function toCandidates(jobs: readonly OwnJob[]): readonly Candidate[] {
  const seen = new Set<string>()
  return jobs.flatMap((job): Candidate[] => {
    const { id, name, createdAt, sweep, firstJob = id } = job
    const hasName = sweep === undefined && !seen.has(firstJob)
    seen.add(firstJob)
    const own = {
      kind: 'job',
      id,
      name: hasName ? name : null,
      createdAt,
      outcome: jobOutcome(job),
    } as const
    if (sweep?.counts === undefined) return [own]
    const outcome = sweepOutcome({ size: sweep.size, counts: sweep.counts })
    return [own, { kind: 'sweep', id: sweep.id, name, createdAt, outcome }]
  })
}
