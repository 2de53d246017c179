import { AtelierError } from '../../errors.ts'
import type { Schedule } from './schedule.ts'

type Link = Pick<Schedule, 'id' | 'name' | 'follows'>

/** The timing of a schedule that follows another one. It makes up for a run that is late, because that is never repeated. */
export const FOLLOWING = { cron: '', missed: 'once' } as const

/** Throws BAD_REQUEST unless the schedule `id` can follow `leader`, which is one of the user's `own` schedules. */
export function requireLeader(id: string, leader: string, own: readonly Link[]): void {
  const byId = new Map(own.map((schedule) => [schedule.id, schedule]))
  if (!byId.has(leader))
    throw new AtelierError('BAD_REQUEST', `follows: you have no schedule with the id ${leader}.`)
  // The loop also visits the ids that it adds.
  const chain = new Set([leader])
  for (const earlier of chain) chain.add(byId.get(earlier)?.follows ?? leader)
  if (chain.has(id))
    throw new AtelierError(
      'BAD_REQUEST',
      'follows: these schedules would start each other in a circle.',
    )
}

/** Throws STATE_CHANGED if a schedule follows the one with this id, because it would never run again. */
export function requireNoFollower(id: string, own: readonly Link[]): void {
  const follower = own.find(({ follows }) => follows === id)
  if (follower === undefined) return
  const message = `The schedule “${follower.name}” runs after this one. Delete it or give it its own times first.`
  throw new AtelierError('STATE_CHANGED', message)
}
