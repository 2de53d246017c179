import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { stringify } from 'smol-toml'
import { EmbeddedPostgres } from '../../src/database/embedded/embedded.ts'
import { misbehavingIde } from '../../test/fixtures/sessions/misbehaving-ide.ts'
import { silent } from '../../test/fixtures/silent-log.ts'
import { until } from '../../test/fixtures/until.ts'
import { OWN_PROCESSES, SERVICE_ACCOUNT, sourceFile } from './private-machine.ts'

const MAIN = fileURLToPath(new URL('../../src/main.js', import.meta.url))
const PROBE = new URL('./probe.js', import.meta.url).href

/** A node with its Launcher. Ports are fixed, because the network is private. */
export interface Server {
  readonly name: string
  readonly directory: string
  readonly port: number
  readonly metricsPort: number
}

/** A running cluster. It ends with the private machine. */
export interface PrivateCluster {
  readonly servers: readonly Server[]
  readonly postgresPid: number
  readonly databaseUrl: string
  /** With this secret, a client can sign in as any user. */
  readonly proxySecret: string
}

/** Starts Postgres and these servers. Each server sees only its own processes, as on its own machine. */
export async function startCluster(
  directory: string,
  names: readonly string[],
  settings: object = {},
): Promise<PrivateCluster> {
  const postgres = await new EmbeddedPostgres({
    directory: join(directory, 'postgres'),
    log: silent,
    account: SERVICE_ACCOUNT,
  }).start()
  const proxySecret = randomBytes(16).toString('hex')
  const keyFile = join(directory, 'cluster.key')
  writeFileSync(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 })
  // short-start.sh runs the plain IDE, but nodes offer only IDEs that are installed.
  const ides = await misbehavingIde(join(directory, 'ides'))
  await ides.change('exit 1')
  const shared = {
    database: { url: postgres.url },
    cluster: { enabled: true, key_file: keyFile },
    auth: {
      method: 'proxied',
      proxied_from: ['127.0.0.0/8'],
      proxied_secret: proxySecret,
      // With a group, nodes look up the groups of all users too.
      admin_group: 'root',
    },
    // A PAM session would cost more than all the rest of a start. Ended jobs expire early, for the last measurement.
    launcher: {
      pam_sessions: false,
      // Leaves the firewall of this machine alone.
      private_ports: 'apps',
      clusters: { Local: { type: 'local', job_expiry_hours: 0 } },
    },
    ides: { directory: ides.directory, install: false, keep_notebook_output: false },
    // Nodes ask an IDE whether it is busy after half of this time without use. That is the costliest idle state.
    sessions: { idle_after_seconds: 30 },
    ...settings,
  }
  const servers = names.map((name, index) => ({
    name,
    directory: join(directory, name),
    port: 8001 + index,
    metricsPort: 9001 + index,
  }))
  await Promise.all(servers.map((server) => startServer(server, shared)))
  await until(async () => {
    const seen = await Promise.all(
      servers.map((each) => metric(each, 'atelier_nodes{state="alive"}')),
    )
    return seen.every((count) => count === servers.length)
  })
  return { servers, postgresPid: postgres.pid, databaseUrl: postgres.url, proxySecret }
}

/** Returns the value of one line of a node's metrics, or 0 if there is no such line. */
export async function metric({ metricsPort }: Server, name: string): Promise<number> {
  const lines = (await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text()).split('\n')
  return Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length) ?? 0)
}

async function startServer(server: Server, shared: object): Promise<void> {
  const { name, directory, port, metricsPort } = server
  mkdirSync(directory)
  const config = {
    ...shared,
    server: { port },
    data: { directory },
    node: { name, url: `http://127.0.0.1:${port}` },
    gossip: { host: '127.0.0.1', port },
    metrics: { port: metricsPort },
  }
  writeFileSync(join(directory, 'atelier.toml'), stringify(config), { mode: 0o600 })
  const [unshare, ...flags] = OWN_PROCESSES
  const options = `--import=${PROBE} ${process.env['BENCH_NODE_OPTIONS_LOAD'] ?? ''}`
  spawn(unshare, [...flags, 'sh', sourceFile('server.sh'), directory, process.execPath, MAIN], {
    env: { PATH: process.env['PATH'], NODE_OPTIONS: options, BENCH_SERVER: name },
    stdio: 'ignore',
  })
  const logFile = join(directory, 'node.log')
  await until(async () => {
    const log = existsSync(logFile) ? readFileSync(logFile, 'utf8') : ''
    if (/^[^{\n]|the node cannot serve/m.test(log)) throw new Error(`${name} failed: ${log}`)
    return log.includes('the node serves') && (await fetch(`http://127.0.0.1:${port}/ready`)).ok
  })
}
