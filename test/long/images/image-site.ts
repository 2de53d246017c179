import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { TestCli } from '../../fixtures/cli.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { until } from '../../fixtures/until.ts'

/** The layouts of install.sh, for skopeo. */
export const SCIENCE = `oci:${TEST_CACHE}/images/science:1`
const SMALL = join(TEST_CACHE, 'images/small')

/** A real registry on loopback, without TLS. */
export interface Registry {
  readonly port: number
  /** The folder with its blobs. */
  readonly storage: string
  /** Copies an image there, and returns its source and digest. */
  push(from: string, name: string): Promise<{ source: string; digest: string }>
}

/**
 * Lets the Launchers that start from now on use registries on loopback without TLS, by skopeo's own configuration in a new
 * home directory.
 */
export async function allowLoopbackRegistries(t: Test): Promise<void> {
  const home = await dataDirectory(t)
  const file = join(home, '.config/containers/registries.conf')
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, '[[registry]]\nlocation = "127.0.0.1"\ninsecure = true\n')
  process.env['HOME'] = home
}

/** The login of a registry with a password, and its line for htpasswd. */
export const LOGIN = { user: 'site', password: 'only-for-this-test' }
const HTPASSWD = '$2b$04$7sw3c1tVEOSgU9XCgHASYeJMrkZq0Pomdh8bHV.Oi9c5sacC5puSO'

export async function startRegistry(t: Test, { hasPassword = false } = {}): Promise<Registry> {
  const storage = await dataDirectory(t)
  const [file, path] = [join(storage, 'registry.yaml'), join(storage, 'htpasswd')]
  writeFileSync(path, `${LOGIN.user}:${HTPASSWD}\n`)
  const auth = hasPassword && { auth: { htpasswd: { realm: 'test', path } } }
  const config = {
    storage: { filesystem: { rootdirectory: storage } },
    http: { addr: '127.0.0.1:0' },
  }
  writeFileSync(file, JSON.stringify({ version: 0.1, ...config, ...auth }))
  const server = execa('docker-registry', ['serve', file], {
    reject: false,
    buffer: false,
    all: true,
  })
  t.teardown(() => void server.kill())
  let log = ''
  server.all.on('data', (chunk: Buffer) => (log = log.length < 10_000 ? log + String(chunk) : log))
  const port = Number(await until(() => /listening on 127\.0\.0\.1:(\d+)/.exec(log)?.[1]))
  return {
    port,
    storage,
    async push(from, name) {
      const source = `docker://127.0.0.1:${port}/${name}`
      const login = hasPassword ? [`--dest-creds=${LOGIN.user}:${LOGIN.password}`] : []
      const args = ['copy', '--quiet', '--dest-tls-verify=false', '--digestfile=/dev/stdout']
      const { stdout } = await execa('sh', [
        '-c',
        'skopeo "$@" | cat',
        'sh',
        ...args,
        ...login,
        from,
        source,
      ])
      return { source, digest: stdout }
    },
  }
}

/** Returns an image with BusyBox and the file /version with this text, for skopeo. `settings` are options of `umoci config`. */
export async function smallImage(
  t: Test,
  version: string | Buffer,
  ...settings: readonly string[]
): Promise<string> {
  const cwd = await dataDirectory(t)
  cpSync(SMALL, join(cwd, 'layout'), { recursive: true })
  writeFileSync(join(cwd, 'version'), version, { mode: 0o644 })
  await execa('umoci', ['insert', '--image', 'layout:1', 'version', '/version'], { cwd })
  await execa('umoci', ['config', '--image', 'layout:1', ...settings], { cwd })
  return `oci:${cwd}/layout:1`
}

/** Runs `atelier image` with these arguments on the server of a node. */
export function imageCommand(node: TestNode, ...args: readonly string[]) {
  return nodeCommand(node, 'image', ...args)
}

/** Runs `atelier` with these arguments on the server of a node. */
export function nodeCommand({ directory, address }: TestNode, ...args: readonly string[]) {
  const port = `server.port=${new URL(address).port}`
  const node = ['--config', join(directory, 'atelier.toml'), '--set', port]
  return new TestCli({ directory }).run(...args, ...node)
}

/** Returns the digests of the images on a node's server, and the names of unfinished folders. */
export function storedOn({ directory }: TestNode): readonly string[] {
  const store = join(directory, 'images')
  return (existsSync(store) ? readdirSync(store) : [])
    .map((name) => name.replace(/^sha256-/, 'sha256:'))
    .toSorted()
}
