import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { nanoid } from 'nanoid'
import { Agent, request, WebSocket } from 'undici'
import { type BuiltInIde, IDE_TITLES } from '../../config/ide-names.ts'
import { shellQuote } from '../../system/shell-quote.ts'
import type { Ide, IdeContext, Probe } from '../ide.ts'
import type { InstallBuild } from './build.ts'

/** How long an IDE may take to start and to respond, in ms. Other installations may keep the server busy. */
const TIMEOUT_MS = 5 * 60_000
const POLL_MS = 200
const PREFIX = '/s/trial'

/** A session that the installer runs to try a build. Paths are below the session's own path. */
export interface TrialSession {
  readonly home: string
  /** Sends a GET request, or a POST request if there is a body. Returns the response, and throws unless it is successful. */
  ask(path: string, body?: object, headers?: Readonly<Record<string, string>>): Promise<string>
  connect(path: string): WebSocket
  until(condition: () => boolean): Promise<void>
}

/**
 * Starts an IDE as a session does, with an empty home directory, and lets `use` work with it. Throws if the IDE ends or
 * does not respond, or if `use` throws. No process or file stays behind.
 */
export async function trySession(
  build: InstallBuild,
  {
    name,
    ide,
    context,
  }: { readonly name: BuiltInIde; readonly ide: Ide; readonly context?: Partial<IdeContext> },
  use: (session: TrialSession) => Promise<void>,
): Promise<void> {
  const title = IDE_TITLES[name]
  // The files are beside the build, because /tmp may forbid programs. Sockets need the short path of the link.
  const folder = await mkdtemp(`${build.directory}-trial-`)
  const short = await mkdtemp('/tmp/atelier-')
  const [home, directory] = [join(folder, 'home'), join(short, 'own')]
  const socketPath = join(directory, 'ide.sock')
  const dispatcher = new Agent({ connect: { socketPath } })
  const end = new AbortController()
  const signal = AbortSignal.any([end.signal, AbortSignal.timeout(TIMEOUT_MS)])
  let running: Promise<void> | undefined
  try {
    await Promise.all([mkdir(home), mkdir(join(folder, 'own'))])
    await symlink(join(folder, 'own'), directory)
    const secret = nanoid()
    const command = await ide.command({
      ...context,
      sessionId: 'trial',
      prefix: PREFIX,
      home,
      secret,
    })
    const { PATH = '', LD_LIBRARY_PATH } = build.environment
    const variables = Object.entries({
      ...command.environment,
      ...(LD_LIBRARY_PATH !== undefined && { LD_LIBRARY_PATH }),
      PATH,
      HOME: home,
      LANG: 'C.UTF-8',
      ATELIER_SOCKET: socketPath,
      ATELIER_DIRECTORY: directory,
    }).map(([name, value]) => `export ${name}=${shellQuote(value)}\n`)
    const script = join(folder, 'start.sh')
    await writeFile(script, variables.join('') + command.script)
    // Without the caller's variables, the IDE finds neither their settings nor their packages.
    running = build.run(['env', '-i', '/bin/sh', script], { signal }).then(
      () => end.abort(new Error(`${title} has ended.`)),
      (error: unknown) => end.abort(error),
    )

    const headers = ide.headers(secret)
    const send = async (path: string, body?: object, more = {}) => {
      const response = await request(`http://localhost${path}`, {
        dispatcher,
        signal,
        headers: { ...headers, ...more, 'content-type': 'application/json' },
        ...(body && { method: 'POST', body: JSON.stringify(body) }),
      })
      return { status: response.statusCode, body: await response.body.text() }
    }
    const probe: Probe = (path) => send(path)
    const until = async (condition: () => boolean | Promise<boolean>) => {
      while (!(await condition())) await delay(POLL_MS, undefined, { signal })
    }
    const base = ide.keepsPrefix ? PREFIX : ''
    await until(() => ide.ready(probe, PREFIX, signal))
    await use({
      home,
      until,
      connect: (path) => new WebSocket(`ws://localhost${base}${path}`, { dispatcher, headers }),
      async ask(path, body, more) {
        const response = await send(base + path, body, more)
        if (response.status < 300) return response.body
        throw new Error(`${title} responded to ${path} with ${response.status}.`)
      },
    })
  } catch (error) {
    throw signal.aborted ? signal.reason : error
  } finally {
    end.abort()
    await Promise.all([running, dispatcher.destroy()])
    await rm(short, { recursive: true })
    await rm(folder, { recursive: true, maxRetries: 10 })
  }
}
