import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import type { Upstream, Upstreams } from '../upstream/upstream.ts'
import { freePort, type Workplace } from '../workplace.ts'
import { scriptOf, startProcess } from './atelier.ts'
import { startBalancer } from './balancers.ts'
import { startConfigurableHttpProxy } from './configurable-http-proxy.ts'
import type { Contender, ContenderName, StartContender } from './contender.ts'
import { together } from './two-hops.ts'
import { earlierCheckout } from './earlier.ts'

const CHECKOUT = fileURLToPath(new URL('../../../', import.meta.url))
const NODES = ['node-1', 'node-2', 'node-3']

/** Returns the ids of an upstream's sessions behind a load balancer, one for each node. */
export function sessionsOf({ id }: Upstream): readonly string[] {
  return NODES.map((node) => `${id}-${node}`)
}

/** Returns what starts three nodes, those of the earlier commit or JupyterHub's proxy behind a load balancer. */
export function balanced(
  balancer: 'nginx' | 'haproxy',
  what: 'atelier' | 'earlier' | 'hub',
): StartContender {
  const name: ContenderName = `${balancer}-${what}`
  return async (workplace, upstreams) => {
    const checkout = what === 'earlier' ? earlierCheckout() : CHECKOUT
    const { ports, programs, headers } = await (what === 'hub'
      ? startHub(workplace, upstreams)
      : startNodes(workplace, upstreams, checkout))
    const isChecked = what !== 'hub'
    const { program, port } = await startBalancer(workplace, balancer, {
      checkout,
      ports,
      isChecked,
    })
    return { name, portOf: () => port, headers, program: together(program, ...programs) }
  }
}

async function startHub(workplace: Workplace, upstreams: Upstreams) {
  const { portOf, program } = await startConfigurableHttpProxy(workplace, upstreams, sessionsOf)
  return { ports: [portOf('')], programs: program ? [program] : [], headers: {} }
}

async function startNodes(workplace: Workplace, upstreams: Upstreams, checkout: string) {
  const key = randomBytes(32).toString('hex')
  const ports: Record<string, number> = {}
  for (const node of NODES) ports[node] = await freePort()
  const sessions = [upstreams.files, upstreams.echo].flatMap((upstream) =>
    sessionsOf(upstream).map((id, at) => ({ id, node: NODES[at] ?? '', path: upstream.socket })),
  )
  const locations = Object.fromEntries(
    sessions.map(({ id, path }) => [id, { kind: 'socket', path } as const]),
  )
  const holders = Object.fromEntries(sessions.map(({ id, node }) => [id, node]))
  const script = scriptOf(checkout)
  const nodes = await Promise.all(
    NODES.map((node) =>
      startProcess(workplace, upstreams, {
        script,
        locations,
        place: { node, key, ports, holders },
      }),
    ),
  )
  const headers: Contender['headers'] = { cookie: nodes[0]?.cookie ?? '' }
  return { ports: Object.values(ports), programs: nodes.map(({ program }) => program), headers }
}
