import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { ignoring } from '../errors.ts'
import { nodeHint } from '../system/node-hint.ts'
import { replaceFile } from '../system/files/replace-file.ts'

const HEAD = `# The nodes of the cluster, for /etc/nginx/conf.d/. "atelier nginx upstreams --watch" updates this file automatically.
# Each node is listed twice. nginx avoids a failed node for a while. If all nodes have failed, the backup entries make
# nginx try each of them again, so that no request is refused while one node responds.
# Sessions have their own list. One error of the API can make all nodes count as failed, and nginx then ignores the probes.
`

const HOLDERS = `# The cookie of a session has the name of its node, as "atelier node list" shows it. Without a match, any node forwards the
# request. The backup entries get the requests that a node refuses between two probes.
`

/** The addresses (`host:port`) of nodes by their names. */
export type NamedNodes = Readonly<Record<string, string>>

const LIMIT_MS = 60_000
/**
 * A node that renewed its lease within this time in ms is alive, even if gossip disagrees. Leases
 * are renewed every 2.5 s.
 */
const FRESH_MS = 6000

/**
 * Returns the nginx configuration of the upstreams with these nodes (`host:port`). Throws
 * if there are none, because nginx rejects an empty upstream.
 */
export function upstreamFile(nodes: readonly string[], named: NamedNodes = {}): string {
  if (nodes.length === 0) throw new Error('There is no node to write to the file.')
  const lines = [
    ...nodes.map((node) => `server ${node} max_fails=1 fail_timeout=30s;`),
    ...nodes.map((node) => `server ${node} max_fails=0 backup;`),
  ]
  const upstream = (name: string) => `upstream ${name} {
  zone ${name} 128k;
${lines.map((line) => `  ${line}\n`).join('')}  # Sends a request to the node that has answered its probe (snippets/atelier-probe.conf). nginx accepts backup entries
  # only above this line.
  hash $request_id;
  keepalive 64;
}
`
  return `${HEAD}${upstream('atelier')}\n${upstream('atelier-sessions')}\n${holders(nodes, named)}`
}

/** Returns the map from the hint of a session to an upstream of its node, and these upstreams. */
function holders(nodes: readonly string[], named: NamedNodes): string {
  const known = Object.entries(named).filter(([, place]) => nodes.includes(place))
  const matches = known.map(([name], at) => {
    const hint = nodeHint(name).replaceAll(/[.*()]/g, '[$&]')
    return `  "~(?:^|; ?)${hint}(?:;|$)" atelier-node-${at + 1};\n`
  })
  const upstreams = known.map(([, place], at) => {
    const own = nodes.indexOf(place)
    const others = [...nodes.slice(own + 1), ...nodes.slice(0, own)].slice(0, 2)
    const servers = [
      `${place} max_fails=0`,
      ...others.map((other) => `${other} max_fails=0 backup`),
    ]
    const lines = servers.map((server) => `  server ${server};\n`).join('')
    return `\nupstream atelier-node-${at + 1} {\n${lines}  keepalive 64;\n}\n`
  })
  const map = `map $http_cookie $atelier_holder {\n  default atelier-sessions;\n${matches.join('')}}\n`
  return HOLDERS + map + upstreams.join('')
}

/**
 * Maintains the file that lists the nodes for nginx. The file always contains at least one node, is
 * replaced atomically, and is checked by nginx first.
 */
export class Upstreams {
  readonly #deps
  /**
   * The content that nginx last loaded. The first update always reloads nginx, because an earlier
   * process may have ended between writing and reloading.
   */
  #loaded: string | undefined

  constructor(deps: { file: string; nginx: Pick<Nginx, 'check' | 'reload'> }) {
    this.#deps = deps
  }

  /**
   * Writes these nodes (`host:port`) for nginx. Returns true if they have changed. If it throws,
   * the old file stays in place.
   */
  async update(nodes: readonly string[], named?: NamedNodes): Promise<boolean> {
    const text = upstreamFile(nodes, named)
    if (text === this.#loaded) return false
    if (text !== (await this.#read())) {
      await this.#deps.nginx.check(text)
      replaceFile(this.#deps.file, text, { mode: 0o644, flush: true })
    }
    await this.#deps.nginx.reload()
    this.#loaded = text
    return true
  }

  async #read(): Promise<string | undefined> {
    return readFile(this.#deps.file, 'utf8').catch(ignoring('ENOENT'))
  }
}

export class Nginx {
  readonly #program: string
  readonly #reload: readonly string[]

  /**
   * `reload` is the command that makes nginx reload its configuration; default: `program -s
   * reload`.
   */
  constructor({ program, reload }: { program: string; reload?: string | undefined }) {
    this.#program = program
    this.#reload = reload?.split(/\s+/).filter(Boolean) ?? [program, '-s', 'reload']
  }

  /**
   * Checks a file for nginx's http section. Throws the error message of nginx, for example for an
   * unknown host.
   */
  async check(text: string): Promise<void> {
    const directory = await mkdtemp(join(tmpdir(), 'atelier-nginx-'))
    try {
      const file = join(directory, 'nginx.conf')
      const main = `pid ${directory}/pid;\nerror_log stderr;\nevents {}\nhttp {\naccess_log off;\n${text}}\n`
      await writeFile(file, main)
      await call([this.#program, '-t', '-q', '-c', file])
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  }

  /**
   * Reloads the configuration; open connections continue. If a file contains an error, throws and
   * changes nothing.
   */
  async reload(): Promise<void> {
    await call([this.#program, '-t', '-q'])
    await call(this.#reload)
  }
}

async function call([program = '', ...args]: readonly string[]): Promise<void> {
  const done = await execa(program, args, { reject: false, stdin: 'ignore', timeout: LIMIT_MS })
  if (!done.failed) return
  const reason = String(done.stderr || done.stdout || done.message).trim()
  throw new Error(`${[program, ...args].join(' ')}: ${reason}`)
}

/** The facts in the API that decide whether browsers can be sent to a node. */
export interface NodeFacts {
  readonly name: string
  readonly state: string
  readonly url: string
  /** When the node last renewed its lease, by the database's clock. */
  readonly seenAt: string
  readonly retiredAt?: string | undefined
}

/**
 * Returns the sorted addresses (`host:port`) of all running nodes, including draining ones, but no retired ones. `port`
 * is the port for browsers if nodes use a different one among themselves.
 */
export function liveNodes(nodes: readonly NodeFacts[], port?: number): readonly string[] {
  // Compare the times with each other, because this server's clock may be wrong.
  const newest = Math.max(...nodes.map(({ seenAt }) => Date.parse(seenAt)))
  const isLive = ({ state, seenAt }: NodeFacts) =>
    state === 'alive' ||
    state === 'suspect' ||
    (state === 'failed' && newest - Date.parse(seenAt) < FRESH_MS)
  const live = nodes.filter((node) => isLive(node) && node.retiredAt === undefined)
  return [...new Set(Object.values(namedNodes(live, port)))].sort()
}

/** Returns the addresses of nodes for browsers, in the order of the names. */
export function namedNodes(nodes: readonly NodeFacts[], port?: number): NamedNodes {
  const entries = nodes.map(({ name, url }) => {
    const { protocol, hostname, port: own } = new URL(url)
    return [name, `${hostname}:${port ?? (own || (protocol === 'https:' ? 443 : 80))}`] as const
  })
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

/**
 * Accepts a value only after it has been stable for some time. A restart of a node takes seconds
 * and must not change the nginx configuration.
 */
export class Debounced {
  readonly #deps
  #value: string | undefined
  #since = -Infinity

  /** `now` is a monotonic clock in ms. */
  constructor(deps: { settleMs: number; now: () => number }) {
    this.#deps = deps
  }

  /**
   * Records the current value, and returns whether it has been stable long enough. The first value
   * is accepted immediately.
   */
  isStable(value: string): boolean {
    const now = this.#deps.now()
    if (value !== this.#value) {
      if (this.#value !== undefined) this.#since = now
      this.#value = value
    }
    return now - this.#since >= this.#deps.settleMs
  }
}
