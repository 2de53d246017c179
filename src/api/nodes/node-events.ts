import { asAtelierError } from '../../errors.ts'
import type { NodeWatch } from '../../nodes/nodes.ts'
import type { Api } from '../api.ts'
import { errorSchema } from '../error-responses.ts'
import { nodeJson, nodesResponse } from './node-json.ts'

export interface NodeEventDeps {
  readonly nodeWatch: Pick<NodeWatch, 'listen'>
}

const followNodes = {
  id: 'followNodes',
  administrators: true,
  method: 'get',
  path: '/nodes/events',
  summary: "Follow the state of the cluster's nodes",
  events: {
    nodes: nodesResponse.describe('All nodes: at once, after each change, and every 2 s.'),
    problem: errorSchema.describe(
      'Why the nodes cannot be read at the moment. Atelier keeps trying.',
    ),
  },
} as const

/** `GET /nodes/events`: follows the state of the nodes, for administrators. */
export function nodeEventRoutes(api: Api, { nodeWatch }: NodeEventDeps): void {
  api.addStream('admin', followNodes, () => (stream) => {
    const unlisten = nodeWatch.listen((reported) => {
      if ('nodes' in reported) stream.send('nodes', { items: reported.nodes.map(nodeJson) })
      else stream.send('problem', asAtelierError(reported.problem).toJSON())
    })
    stream.signal.addEventListener('abort', unlisten)
  })
}
