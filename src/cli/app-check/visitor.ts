import { randomBytes } from 'node:crypto'
import { type IncomingMessage, request } from 'node:http'
import { createLog } from '../../log.ts'
import { OWN_NODE_HEADER } from '../../nodes/peers/own-node-header.ts'
import { newSignInToken } from '../../supervisor/sign-in-link.ts'
import type { LocalOptions } from '../client/local-server.ts'
import { readConfig } from '../options/read-config.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import type { Visitor } from './judge-page.ts'

const ANSWER_MS = 60_000
const MAX_CHARACTERS = 8_000_000

/**
 * Signs in at this server's node as a browser at `routing.public_url` would. The requests carry that name, but skip DNS
 * and the load balancer, which may have a sign-in of its own.
 */
export async function localVisitor(context: CliContext, options: LocalOptions): Promise<Visitor> {
  const config = readConfig(context, options)
  const { SUDO_USER: caller } = context.environment
  const user = { named: options.user, otherwise: caller === 'root' ? undefined : caller }
  const { address, token } = await newSignInToken(
    config,
    createLog('silent', 'app'),
    ANSWER_MS,
    user,
  )
  const { origin, host, protocol } = new URL(config.routing.public_url ?? address)
  const always = {
    host,
    origin,
    'x-forwarded-proto': protocol.slice(0, -1),
    [OWN_NODE_HEADER]: 'yes',
  }
  const cookies = new Map<string, string>()

  const send = async (path: string, more: Readonly<Record<string, string>>, body?: string) => {
    const headers = { ...always, cookie: [...cookies.values()].join('; '), ...more }
    const signal = AbortSignal.timeout(ANSWER_MS)
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request(
        address,
        { method: body ? 'POST' : 'GET', path, headers, signal, agent: false },
        resolve,
      )
        .on('upgrade', resolve)
        .on('error', (cause) =>
          reject(
            new CommandFailure('NOT_RUNNING', `${address}${path} does not answer.`, { cause }),
          ),
        )
        .end(body)
    })
    for (const line of answer.headers['set-cookie'] ?? [])
      cookies.set(line.replace(/=.*/, ''), line.replace(/;.*/, ''))
    const { socket } = answer
    const text = await pageOf(answer).finally(() => socket.destroy())
    return { status: answer.statusCode ?? 0, location: answer.headers.location ?? null, text }
  }

  await send('/api/v1/sign-in', { 'content-type': 'application/json' }, JSON.stringify({ token }))
  if (cookies.size === 0)
    throw new CommandFailure('SIGN_IN_FAILED', `${address} does not accept the sign-in.`)
  const upgrade = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': randomBytes(16).toString('base64'),
  }
  return {
    origin,
    get: (path) => send(path, { accept: 'text/html,*/*' }),
    openWebSocket: async (path) => (await send(path, upgrade)).status,
  }
}

/** Reads only HTML, because a link may lead to a large download or an endless stream. */
async function pageOf(answer: IncomingMessage): Promise<string> {
  if (answer.statusCode === 101 || answer.headers['content-type']?.includes('html') === false)
    return ''
  let text = ''
  for await (const piece of answer.setEncoding('utf8')) {
    text += String(piece)
    if (text.length > MAX_CHARACTERS) break
  }
  return text
}
