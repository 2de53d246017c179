import type { Member } from '../../../cluster/index.ts'
import type { GpuPool } from '../../placement/gpu-pool.ts'
import { willResume } from '../../sessions/maintenance-stops.ts'
import { type Session } from '../../sessions/session.ts'
import { isFinal } from '../../placement/session-state.ts'

interface RoomFacts {
  /** Returns the sessions of all users that are not on external clusters. */
  readonly sessions: () => readonly Session[]
  /** How many sessions a node may have; undefined for unlimited. */
  readonly nodeLimit: number | undefined
  readonly gpus: Pick<GpuPool, 'requiredGpus' | 'rooms'>
}

/** True if one of these nodes has room for a session, after the sessions that are already moving. */
export function hasRoomToMove(
  session: Session,
  members: readonly Member[],
  facts: RoomFacts,
): boolean {
  const { nodeLimit = Infinity, gpus } = facts
  const wanted = gpus.requiredGpus(session)
  if (nodeLimit === Infinity && wanted === 0) return members.length > 0
  const others = facts.sessions().filter(({ id }) => id !== session.id)
  const moving = others.filter(willResume)
  const movingGpus = moving.reduce((sum, each) => sum + gpus.requiredGpus(each), 0)
  const hasGpus = ({ name }: Member) =>
    wanted === 0 || (gpus.rooms().get(name)?.free ?? 0) >= wanted + movingGpus
  const placesOf = ({ name }: Member) =>
    Math.max(
      0,
      nodeLimit - others.filter(({ node, state }) => node === name && !isFinal(state)).length,
    )
  return members.filter(hasGpus).reduce((sum, each) => sum + placesOf(each), 0) > moving.length
}
