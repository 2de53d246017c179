import { createHash } from 'node:crypto'
import type { Member } from '../../cluster/index.ts'

export const PLACEMENT_STRATEGIES = [
  /** The member with the fewest sessions. */
  'sessions',
  /** The member with the lowest load per processor. */
  'system-load',
  /** The same member for the same user, while it is available. */
  'user-hash',
  /** A random member. */
  'random',
  /** The fullest member that has room, so that others become empty. */
  'fill',
] as const

export type PlacementStrategy = (typeof PLACEMENT_STRATEGIES)[number]

export interface PlacementInput {
  readonly user: string
  /**
   * Determines the result of `random`: the same seed gives the same member. For example, the id of
   * the session.
   */
  readonly seed: string
  /** Up to how many sessions `fill` fills a member. */
  readonly nodeLimit?: number | undefined
}

type Choose = (members: readonly Member[], request: PlacementInput) => Member | undefined

/** True if the member accepts new sessions: it is alive and not draining. */
export function takesSessions({ state, meta }: Member): boolean {
  return state === 'alive' && !meta.draining
}

/**
 * Returns the member for the new session; undefined if none accepts it. The order of `members` does
 * not matter.
 */
export function place(
  strategy: PlacementStrategy,
  members: readonly Member[],
  request: PlacementInput,
): Member | undefined {
  const candidates = members.filter(takesSessions).sort((a, b) => (a.name < b.name ? -1 : 1))
  return CHOOSE[strategy](candidates, request)
}

const CHOOSE: Readonly<Record<PlacementStrategy, Choose>> = {
  sessions: (members) => lowest(members, ({ meta }) => meta.sessions),
  'system-load': (members) => lowest(members, ({ meta }) => meta.load),
  // Rendezvous hashing (Thaler, Ravishankar 1996): when a member joins or leaves, only its own
  // users move.
  'user-hash': (members, { user }) => lowest(members, ({ name }) => hash(user, name)),
  random: (members, { seed }) => lowest(members, ({ name }) => hash('random', seed, name)),
  // Jobs have no limit for each node, so they spread once all members are full.
  fill: (members, { nodeLimit = 0 }) =>
    lowest(members, ({ meta: { sessions } }) => (sessions < nodeLimit ? -sessions : sessions)),
}

/** Returns the member with the lowest value; the first by name if there are several. */
function lowest(
  members: readonly Member[],
  figure: (member: Member) => number,
): Member | undefined {
  const figures = members.map(figure)
  return members[figures.indexOf(Math.min(...figures))]
}

/** Hashes the texts to a number that is evenly distributed over [0, 2^48). */
function hash(...texts: readonly string[]): number {
  return createHash('sha256').update(JSON.stringify(texts)).digest().readUIntBE(0, 6)
}
