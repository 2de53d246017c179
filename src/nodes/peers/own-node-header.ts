/** The header with which commands on a server address their own node. Browsers must not set it. */
export const OWN_NODE_HEADER = 'x-atelier-own-node'
