import type { ListedJob, Status } from '../kit/index.ts'

/** A job in the output of `qstat -xml -r`. */
interface QueuedJob {
  readonly id: string
  readonly owner: string
  /** The letters of its state, such as `qw`, `hqw` or `r`. */
  readonly state: string
  /** Where it runs; empty while it waits. */
  readonly queue: string
  readonly host: string
  /** In ms since 1970; NaN while it waits. */
  readonly startedAt: number
  /** The time limit that it has requested. */
  readonly seconds: number | undefined
}

/** Parses the output of `qstat -xml -r` in UTC. Throws if it is incomplete, because missing jobs would count as ended. */
export function parseQueue(xml: string): QueuedJob[] {
  if (!xml.trimEnd().endsWith('</job_info>')) throw new Error('The output of qstat is incomplete.')
  // The texts of users are escaped, so they contain no tags.
  return xml
    .split('<job_list ')
    .slice(1)
    .map((job) => {
      const text = (tag: string) => new RegExp(`<${tag}[^>]*>([^<]*)<`).exec(job)?.[1] ?? ''
      const [queue = '', host = ''] = text('queue_name').split('@')
      return {
        id: text('JB_job_number'),
        owner: text('JB_owner'),
        state: text('state'),
        queue,
        host,
        startedAt: Date.parse(`${text('JAT_start_time')}Z`),
        seconds: parseSeconds(text('hard_request name="h_rt"')),
      }
    })
}

/** Parses a time such as `90` or `1:30:00`. Returns undefined for `INFINITY` and other texts. */
export function parseSeconds(text: string): number | undefined {
  if (!/^\d+$|^\d*:\d*:\d*$/.test(text)) return undefined
  return text.split(':').reduce((sum, part) => 60 * sum + Number(part), 0)
}

/** The meanings of the letters in a state. The first one that applies counts. */
const STATES: readonly (readonly [letters: RegExp, Status, message?: string])[] = [
  [/h.*q/, 'Pending', 'The job is on hold in Grid Engine.'],
  [/q/, 'Pending', 'Waiting for free resources in Grid Engine.'],
  [/[sST]/, 'Suspended'],
  [/r/, 'Running'],
  [/t/, 'Pending', 'Grid Engine is starting the job.'],
]

/** Returns a job in the terms of the kit. `queueSeconds` is the time limit of its queue. */
export function listedJob(job: QueuedJob, queueSeconds: number | undefined): ListedJob {
  const { id, owner, state, host, startedAt } = job
  const [, status, message] = STATES.find(([letters]) => letters.test(state)) ?? []
  const endsAt = startedAt + 1000 * (job.seconds ?? queueSeconds ?? Number.NaN)
  return { id, owner, status, message, host, endsAt: Number.isNaN(endsAt) ? undefined : endsAt }
}

/** Returns why a job is in the error state, from the output of `qstat -j`. */
export function errorReason(details: string): string | undefined {
  return /^error reason .*?\[\d+:\d+\]: (?:error: )?(.+)$/m.exec(details)?.[1]
}
