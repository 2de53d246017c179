/**
 * The cookie that names the node of a session, so that a load balancer can send its requests there. Nodes only write it:
 * it decides neither access nor routing.
 */
export const NODE_HINT = 'atelier-node'

/** Returns the hint for a node as a client sends it. The cookie library encodes names in the same way. */
export function nodeHint(node: string): string {
  return `${NODE_HINT}=${encodeURIComponent(node)}`
}
