import { createLog } from '../../log.ts'
import {
  Debounced,
  liveNodes,
  type NamedNodes,
  namedNodes,
  Nginx,
  Upstreams,
} from '../../gateway/nginx.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { describeError } from '../failure.ts'
import { followNodes, type NodeFollower } from '../client/follow-nodes.ts'

export interface UpstreamOptions extends JsonOption {
  readonly node?: readonly string[]
  readonly port?: number
  readonly file: string
  readonly nginx: string
  readonly reload?: string
  readonly print?: boolean
  readonly watch?: boolean
}

/** Long enough for a node to restart; nginx skips it meanwhile. */
const SETTLE_MS = 5000

/** Returns the nginx file that these options name. */
export function upstreamFile({ file, nginx, reload }: UpstreamOptions): Upstreams {
  return new Upstreams({ file, nginx: new Nginx({ program: nginx, reload }) })
}

/** Updates the file, or prints the nodes, after each change until the process receives a stop signal. */
export async function watchUpstreams(
  context: CliContext,
  options: UpstreamOptions,
  asked: Pick<NodeFollower, 'addresses' | 'token'>,
): Promise<void> {
  const log = createLog('info', 'nginx upstreams')
  const settled = new Debounced({ settleMs: SETTLE_MS, now: () => performance.now() })
  const upstreams = upstreamFile(options)
  let printed = ''
  let problem = ''
  const tell = async (nodes: readonly string[], named: NamedNodes) => {
    if (!options.print) {
      if (await upstreams.update(nodes, named)) log.info({ nodes }, 'updated the nodes in nginx')
      return
    }
    const text = options.json ? JSON.stringify({ nodes }) : nodes.join(' ')
    if (text !== printed) context.stdout.write(`${text}\n`)
    printed = text
  }
  // Logs each problem once, not every second.
  const warn = (what: string, error: unknown, more: object = {}) => {
    const reason = describeError(error)
    if (problem !== reason) log.warn({ reason, ...more }, what)
    problem = reason
  }
  await followNodes({
    ...asked,
    signal: context.stopSignal(),
    async onNodes(all) {
      const nodes = liveNodes(all, options.port)
      if (nodes.length === 0 || !settled.isStable(nodes.join(' '))) return
      await tell(nodes, namedNodes(all, options.port)).then(
        () => (problem = ''),
        (error: unknown) => warn('could not update nginx', error),
      )
    },
    onProblem: (address, error) =>
      warn('a node does not answer; asking the next one', error, { address }),
  })
}
