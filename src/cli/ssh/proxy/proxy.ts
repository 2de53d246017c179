import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { env } from 'node:process'
import type { Readable, Writable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import type { WebSocket } from 'ws'
import { sessionNameIn } from '../../../ides/ssh/host-name.ts'
import { KEY_TYPE, PUBLIC_KEY, publicKeyOf } from '../../../ides/ssh/keys.ts'
import { RESUME_MS } from '../../../ides/ssh/protocol.ts'
import { ResumableStream } from '../../../ides/ssh/resumable-stream.ts'
import { type Access, saveFile } from '../../client/login.ts'
import { createTransport } from '../../client/transport.ts'
import { CommandFailure } from '../../failure.ts'
import { FILES, HOST_KEY_ALIAS } from '../client-files.ts'
import { runningSession } from './running-session.ts'
import { Server, Unavailable } from './server.ts'
import { ownCommand } from '../../../system/own-command.ts'

/** The pause between attempts doubles from the first to the second value, in ms. */
const [FIRST_PAUSE_MS, MAX_PAUSE_MS] = [50, 2000]
/** Users only hear of interruptions that last this long, in ms. */
const REPORT_AFTER_MS = 5000

interface ProxyContext {
  /** The host that ssh wants, such as `thesis.atelier`. */
  readonly host: string
  readonly access: Access & { readonly user?: string }
  /** The folder with `FILES`. */
  readonly folder: string
  /** The pipes from and to ssh. */
  readonly input: Readable
  readonly output: Writable
  readonly print: (line: string) => void
  readonly warn: (line: string) => void
}

/** Carries one connection of ssh to a session, across any number of WebSockets. Throws a CommandFailure. */
export async function runProxy(context: ProxyContext): Promise<void> {
  const { host, access, folder, input, output, print, warn } = context
  // Reading begins before the wait for the session, so that the end of ssh is noticed meanwhile.
  const stream = new ResumableStream({ input, output }).on('warning', warn)
  input.once('end', () => stream.end())
  const server = new Server(access, await createTransport(access, env))
  const session = await runningSession(server, sessionNameIn(host, access.address), print)
  // ssh has already chosen the name from its configuration, and will only say "Permission denied".
  if (access.user !== undefined && access.user !== session.user) {
    warn(
      `Your user name has changed. Run: ${ownCommand(`login ${access.address}`)} && ${ownCommand('ssh-config')}`,
    )
  }
  const id = randomBytes(8).toString('hex')
  const key = publicKeyOf(readFileSync(join(folder, FILES.key), 'utf8'))
  const first = await server.open(session, { stream: id, key })
  trustHostKey(join(folder, FILES.knownHosts), first.hostKey)

  const attach = (socket: WebSocket) => {
    stream.attach(socket)
    socket.resume()
  }
  stream.on('detached', () => {
    untilAvailable(() => server.open(session, { stream: id }), print).then(
      ({ socket }) => attach(socket),
      (error: Error) => stream.close(error.message),
    )
  })
  attach(first.socket)
  await once(stream, 'closed').then(([reason]: string[]) => {
    if (reason) throw new CommandFailure('SSH_CONNECTION_ENDED', reason)
  })
}

/** Stores the host key before ssh looks for it. The key has come from the server, so it is as genuine as that server. */
function trustHostKey(file: string, key: string): void {
  if (!PUBLIC_KEY.test(key)) throw new CommandFailure('FAILED', 'The session has sent no host key.')
  const line = `${HOST_KEY_ALIAS} ${KEY_TYPE} ${key}\n`
  if (!existsSync(file) || readFileSync(file, 'utf8') !== line) saveFile(file, line)
}

/** Repeats an attempt for as long as the session keeps the connection. */
async function untilAvailable<T>(
  attempt: () => Promise<T>,
  say: ProxyContext['print'],
): Promise<T> {
  const begin = Date.now()
  let isReported = false
  for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, MAX_PAUSE_MS)) {
    await delay(pause * (0.5 + Math.random() / 2))
    try {
      const result = await attempt()
      if (isReported) say('The connection is back.')
      return result
    } catch (error) {
      const lasts = Date.now() - begin
      if (!(error instanceof Unavailable) || lasts > RESUME_MS) throw error
      if (!isReported && lasts >= REPORT_AFTER_MS) say(`${error.message} Waiting.`)
      isReported ||= lasts >= REPORT_AFTER_MS
    }
  }
}
