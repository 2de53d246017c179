import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Location } from '../../src/sessions/session.ts'
import type { Program } from '../processes.ts'
import type { Upstream, Upstreams } from '../upstream/upstream.ts'
import type { Workplace } from '../workplace.ts'
import type { BenchNode } from './bench-node.ts'
import type { Locations } from './bench-sessions.ts'
import type { Contender } from './contender.ts'
import { earlierCheckout } from './earlier.ts'

const SCRIPT = fileURLToPath(new URL('./atelier-process.js', import.meta.url))

/** A process with the data plane of Atelier. */
interface AtelierProcess {
  readonly program: Program
  readonly port: number
  /** The sign-in cookie of the user who owns the sessions. */
  readonly cookie: string
}

/** Starts the data plane with sessions on the Unix sockets of the upstreams, and `others` more sessions. */
export async function startAtelier(
  workplace: Workplace,
  upstreams: Upstreams,
  others = 0,
): Promise<Contender> {
  const { program, port, cookie } = await startProcess(workplace, upstreams, { others })
  return { name: 'atelier', program, portOf: () => port, headers: { cookie } }
}

/** Starts the data plane of the earlier commit, like `startAtelier`. */
export async function startEarlier(workplace: Workplace, upstreams: Upstreams): Promise<Contender> {
  const script = scriptOf(earlierCheckout())
  const { program, port, cookie } = await startProcess(workplace, upstreams, { script })
  return { name: 'earlier', program, portOf: () => port, headers: { cookie } }
}

/** Returns the script of the data plane in a checkout. Each checkout needs its own, because the script imports its source. */
export function scriptOf(checkout: string): string {
  return join(checkout, 'dist/bench/contenders/atelier-process.js')
}

/** Starts a data plane. BENCH_NODE_OPTIONS_ plus the node name in capitals sets its Node.js options. */
export async function startProcess(
  workplace: Workplace,
  { files, echo }: Upstreams,
  options: {
    readonly others?: number
    readonly place?: BenchNode
    readonly script?: string
    /** Where the sessions are; by default the sockets of the upstreams. */
    readonly locations?: Locations
  },
): Promise<AtelierProcess> {
  const { others = 0, place = {}, script = SCRIPT } = options
  const { locations = Object.fromEntries([files, echo].map(onThisNode)) } = options
  const nodeOptions = profiling(place.node ?? 'atelier')
  const command = [
    process.execPath,
    ...nodeOptions,
    script,
    JSON.stringify(locations),
    String(others),
  ]
  const program = workplace.processes.start([...command, JSON.stringify(place)] as [string], {
    ipc: true,
  })
  const { port, cookie } = (await program.message()) as { port: number; cookie: string }
  return { program, port, cookie }
}

function onThisNode({ id, socket }: Upstream): [string, Location] {
  return [id, { kind: 'socket', path: socket }]
}

/** Returns the Node.js options for profiling, for example BENCH_NODE_OPTIONS_ATELIER=--cpu-prof. */
function profiling(name: string): readonly string[] {
  return process.env[`BENCH_NODE_OPTIONS_${name.toUpperCase()}`]?.split(' ') ?? []
}
