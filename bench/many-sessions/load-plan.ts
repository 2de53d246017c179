/** The sizes of the benchmark `load`. */
export interface LoadPlan {
  /** The two numbers of sessions that are compared. Both are multiples of 30. */
  readonly sizes: readonly [number, number]
  readonly webSockets: number
  /** The number of users who start a session at the same moment. */
  readonly classSize: number
  /** The two numbers of students who sign in for the first time at the same moment. */
  readonly hallSizes: readonly [number, number]
  /** The length of each idle measurement. */
  readonly idleSeconds: number
}

export const SESSIONS_PER_USER = 3
export const SERVERS = ['node-1', 'node-2', 'node-3'] as const

/** Returns the names of all accounts that the plan needs. */
export function accountNames({ sizes, classSize }: LoadPlan): readonly string[] {
  const count = sizes[1] / SESSIONS_PER_USER + classSize
  return Array.from({ length: count }, (_, index) => `user${index}`)
}
