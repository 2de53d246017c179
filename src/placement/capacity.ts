import { AtelierError } from '../errors.ts'
import { formatCount } from '../system/formats/format-count.ts'

/** How many sessions of all users may exist at a time; null for unlimited. */
export interface Capacity {
  readonly site: number | null
  /** On each node. Sessions in external clusters do not count. */
  readonly node: number | null
}

const ADVICE = 'Stop a session that you do not need, try again later, or ask your administrator.'

/** The refusal of a node that has reached its limit. Another node may accept the session. */
export class NodeFull extends AtelierError {
  constructor(node: string) {
    super('LIMIT_REACHED', `The server ${node} has reached its limit of sessions. ${ADVICE}`)
  }
}

/** Returns the refusal after every node has refused a session, some of them because they are full. */
export function allNodesFull(): AtelierError {
  const message = `All available servers have reached their limit of sessions. ${ADVICE}`
  return new AtelierError('LIMIT_REACHED', message)
}

export function siteFull(most: number): AtelierError {
  const message = `All users together have reached the limit of ${formatCount(most, 'session')}. ${ADVICE}`
  return new AtelierError('LIMIT_REACHED', message)
}
