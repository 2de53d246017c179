import { faultOf, type FaultKind, SERVERS, type Storm } from '../plan.ts'
import { Random } from '../random.ts'

export const LAB_SERVERS = SERVERS.slice(0, 2)

/** Of these, only a deadline may end a program. */
const KINDS: readonly FaultKind[] = [
  'kill-node',
  'kill-launcher',
  'kill-plugin',
  'kill-postgres',
  'pause-node',
  'drain',
  'deadline',
  'deadline',
]

/** Returns the faults of each minute. Every second minute has one. */
export function labPlanOf(seed: number, minutes: number): readonly Storm[] {
  const random = new Random(seed, 'lab plan')
  return Array.from({ length: minutes }, (_, at) =>
    at % 2 === 0 ? [] : [faultOf(random.pick(KINDS), random.pick(LAB_SERVERS), random)],
  )
}
