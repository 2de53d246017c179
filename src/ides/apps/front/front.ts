import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { constants } from 'node:os'
import { join } from 'node:path'
import { PRIVATE_PORT_VARIABLE } from '../../../launcher/service/job.ts'
import { desktopBackend } from '../../desktop/desktop-backend.ts'
import { AppAddress, freePort } from './app-address.ts'
import { Hints } from './hints.ts'
import { respondsWithoutSecret } from './open-port.ts'
import { EXPOSED, type FrontSettings, READY_PATH, SECRET_VARIABLE } from './protocol.ts'
import { PublishedFront } from './published-front.ts'
import { webBackend } from './web-backend.ts'

interface FrontContext {
  readonly settings: FrontSettings
  /** The script for bash that becomes the app. */
  readonly script: string
  readonly environment: NodeJS.ProcessEnv
  readonly uid: number
  readonly log: (line: string) => void
}

/** Starts an app, and serves it on the session's socket until it ends. Returns its exit code. Throws if it cannot start. */
export async function runFront(context: FrontContext): Promise<number> {
  const { settings, script, uid, log } = context
  const {
    [SECRET_VARIABLE]: secret = '',
    [PRIVATE_PORT_VARIABLE]: privatePort,
    ...environment
  } = context.environment
  const { ATELIER_DIRECTORY: directory = '', ATELIER_SOCKET: ownSocket = '' } = environment
  const secretFile = join(directory, 'secret')
  writeFileSync(secretFile, secret, { mode: 0o600 })
  const port = privatePort ? Number(privatePort) : await freePort()
  const place = { socket: join(directory, 'app.sock'), port, uid }
  const address = new AppAddress(place)
  const hints = new Hints({
    ...place,
    environment,
    isPrivate: Boolean(privatePort),
    isPublished: settings.published !== undefined,
    hasSecret: settings.secretHeader !== undefined,
    log,
  })
  const published = settings.published && new PublishedFront(settings.published, directory)
  const backend = settings.isDesktop
    ? desktopBackend({ settings, address })
    : webBackend({
        settings,
        address,
        secret,
        onRefusal: (status) => hints.refused(status),
        isWorking: published?.isWorking,
      })

  let wasReady = false
  const isReady = async () => {
    if (wasReady) return true
    wasReady ||= await backend.isReady()
    if (!settings.isDesktop && (!published || !wasReady)) hints.look({ isReady: wasReady })
    return wasReady
  }
  const tryPort = async () => {
    if (privatePort || settings.hasOwnNetwork || !(await respondsWithoutSecret(place, settings)))
      return ''
    if (published) return published.refuseOpenPort()
    hints.exposed()
    return EXPOSED
  }
  let exposure: Promise<string> | undefined
  // Uploads have no time limit, and the node decides when to close its connections.
  const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
    if (published?.receive(request, response)) return
    if (request.url !== READY_PATH) return backend.respond(request, response)
    void isReady().then(async (ready) =>
      ready ? response.end(await (exposure ??= tryPort())) : response.writeHead(503).end(),
    )
  })
  server.on('upgrade', backend.upgrade)
  await once(server.listen(ownSocket), 'listening')
  // The group of the folder is that of the node.
  chmodSync(ownSocket, 0o660)

  const given = {
    ATELIER_SOCKET: place.socket,
    ATELIER_PORT: String(place.port),
    ATELIER_SECRET_FILE: secretFile,
  }
  const cwd = await published?.copy
  if (published) log(published.copyNote)
  const app = spawn('bash', ['-c', script], {
    stdio: 'inherit',
    cwd,
    env: { ...environment, ...given },
  })
  const ends = [once(app, 'exit'), ...(published ? [published.refusal] : [])]
  const [code, signal] = (await Promise.race(ends)) as [number | null, NodeJS.Signals]
  if (code === 0 && !wasReady) hints.endedEarly()
  // Nobody has asked a published app to end.
  if (code === 0 && published) return 1
  return code ?? 128 + constants.signals[signal]
}
