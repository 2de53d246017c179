import type { Lack } from '../../placement/room-plan.ts'
import type { Room } from '../../placement/room.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'

/** Explains why a job with this request waits for room. */
export function roomSentence(lack: Exclude<Lack, 'limit'>, { cpus, memoryBytes }: Room): string {
  const memory = `${formatBytes(memoryBytes)} of memory`
  switch (lack) {
    case 'server':
      return 'Waiting for a larger server than its own.'
    case 'sessions':
      return `Waiting for ${memory}, which sessions use.`
    case 'memory':
      return `Waiting for ${memory}, which other jobs have.`
    case 'parents':
      return `Waiting for ${memory}. All of it belongs to jobs that have submitted further jobs.`
    case 'processors':
      return cpus <= 1 ? 'Waiting for a free processor.' : `Waiting for ${cpus} free processors.`
    case 'turn':
      return 'Waiting for its turn, because the free room is kept for a larger job.'
  }
}

/** The reason of a job that has failed, so that the jobs that wait for their children do not block each other for ever. */
export const BLOCKED_BY_PARENTS =
  'It could not start, because jobs that wait for their own jobs have all the memory. Request less memory for the job that has submitted it.'

/** Adds a job's place in the queue to the reason why it waits. */
export function withPlace(reason: string, ahead: number): string {
  if (ahead === 0) return `${reason} It is next.`
  return `${reason} ${formatCount(ahead, 'job')} ${ahead === 1 ? 'is' : 'are'} before it.`
}
