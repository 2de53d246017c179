import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { geteuid } from 'node:process'
import { Readable } from 'node:stream'
import type { Test } from 'tap'
import { FileServers } from '../../../src/api/files/file-servers.ts'
import { LocalFileServers } from '../../../src/api/files/local-file-servers.ts'
import { fileServer } from '../../../src/files/file-server.ts'
import type {
  BinEntry,
  FolderPage,
  FolderQuery,
  Moved,
  UploadPart,
} from '../../../src/files/protocol.ts'
import type { UploadState } from '../../../src/files/uploads.ts'
import type { Job } from '../../../src/launcher/service/job.ts'
import { z } from 'zod'

/** A file server with an empty home, and the node's side of it. */
interface TestFiles {
  readonly home: string
  readonly list: (path?: string, more?: Partial<FolderQuery>) => Promise<FolderPage>
  readonly move: (
    operation: 'remove' | 'restore' | 'erase',
    paths: readonly string[],
    more?: { readonly forGood: boolean },
  ) => Promise<readonly Moved[]>
  readonly bin: (near?: string) => Promise<readonly BinEntry[]>
  readonly upload: (part: UploadPart, body: string | Buffer | Readable) => Promise<UploadState>
  readonly request: <T>(operation: string, ask: object) => Promise<T>
  readonly open: FileServers['open']
  readonly servers: FileServers
  /** How many servers the Launcher has started. */
  readonly started: () => number
  /** Ends the running server, as if it were killed. */
  readonly kill: () => void
}

/**
 * Starts a file server in this process when it is needed. A stand-in for the Launcher starts it, and everything else is
 * real.
 */
export async function testFiles(t: Test): Promise<TestFiles> {
  const root = await mkdtemp(join(tmpdir(), 'atelier-files-'))
  const home = join(root, 'home')
  mkdirSync(home)
  let started = 0
  let kill = (): void => undefined
  const socketOf = (id: string) => join(root, id)
  const launcher = {
    async submit() {
      const id = `s${(started += 1)}`
      const server = fileServer({
        home: Buffer.from(home).toString('latin1'),
        dataHome: Buffer.from(join(home, '.local/share')).toString('latin1'),
        uid: geteuid?.() ?? 0,
        environment: { HOME: home, PATH: '/usr/bin:/bin' },
        onUsed: () => undefined,
        onUnused: () => end(),
      })
      const end = () => {
        server.close()
        server.closeAllConnections()
      }
      kill = end
      await new Promise<void>((resolve) => server.listen(socketOf(id), resolve))
      return { id } as Job
    },
    get: async () => ({ status: 'Running' }) as Job,
    network: async (id: string) => ({ host: '', ipAddresses: [], socket: socketOf(id) }),
    control: async () => undefined,
  }
  const servers = new FileServers({
    locator: new LocalFileServers({ launcher, program: { node: 'node', script: '/x/main.js' } }),
    requireSameAccount: async () => {},
  })
  t.teardown(async () => {
    await servers.stop()
    chmodSync(home, 0o755)
    await rm(root, { recursive: true, force: true })
  })
  const ask = async <T>(operation: string, wanted: object, body?: Readable): Promise<T> =>
    (await servers.request('ada', z.unknown(), {
      operation,
      ask: wanted,
      ...(body !== undefined && { body }),
    })) as T
  return {
    home,
    servers,
    request: (operation, wanted) => ask(operation, wanted),
    open: (user, request) => servers.open(user, request),
    list: (path, more) =>
      ask('list', {
        offset: 0,
        limit: 2000,
        sort: 'name',
        descending: false,
        hidden: true,
        filter: '',
        ...(path !== undefined && { path }),
        ...more,
      }),
    move: (operation, paths, more) => ask(operation, { paths, ...more }),
    bin: (near) => ask('bin', near === undefined ? {} : { near }),
    upload: (part, body) =>
      ask('upload', part, body instanceof Readable ? body : Readable.from([Buffer.from(body)])),
    started: () => started,
    kill: () => kill(),
  }
}

/** Mounts a file system of a few MiB at a new folder until the test ends. Only root can. */
export function mountSmallDisk(t: Test, folder: string): void {
  mkdirSync(folder)
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m,mode=777', 'tmpfs', folder])
  t.teardown(() => execFileSync('umount', ['--lazy', folder]))
}

/** Writes a file that takes all space of its disk. */
export function fillDisk(file: string): void {
  spawnSync('dd', ['if=/dev/zero', `of=${file}`, 'bs=4k'])
}

/** Reads a body to its end. */
export async function bytesOf(body: AsyncIterable<unknown>): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of body) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks)
}
