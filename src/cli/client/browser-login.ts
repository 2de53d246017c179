// Gets an API token through the user's browser, as RFC 8252 describes for native programs. The server encrypts the token
// for a key that only this process has, so the addresses contain no secret.
import { spawn } from 'node:child_process'
import { generateKeyPairSync, privateDecrypt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostname } from 'node:os'
import { platform } from 'node:process'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { readPassword } from '../read-password.ts'

const WAIT_MS = 10 * 60_000
const PAGE = '<!doctype html><title>Atelier</title><link rel="icon" href="data:,"><p>'

/** Returns the token in a code; undefined if the code is not for this process. */
type OpenCode = (code: string) => string | undefined

/** Returns the token once the user has allowed this computer. Without a browser here, the user pastes a code. */
export async function tokenFromBrowser(
  context: CliContext,
  address: string,
  hasBrowser: boolean,
): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const open: OpenCode = (code) => {
    try {
      const sealed = Buffer.from(code, 'base64url')
      return privateDecrypt({ key: privateKey, oaepHash: 'sha256' }, sealed).toString()
    } catch {
      return undefined
    }
  }
  const key = publicKey.export({ type: 'spki', format: 'der' }).toString('base64url')
  const page = `${address}/client?${new URLSearchParams({ name: hostname(), key }).toString()}`
  if (hasBrowser) return receive(context, page, open)
  context.stderr.write(`Open this address in a browser, and paste the code from there:\n${page}\n`)
  const token = open((await readPassword(context, 'Code')).trim())
  if (token !== undefined) return token
  throw new CommandFailure(
    'SIGN_IN_FAILED',
    'This code is incomplete, or is for an earlier attempt.',
  )
}

/** Opens the page, which sends the browser back to a loopback port of this process. */
async function receive(context: CliContext, page: string, open: OpenCode): Promise<string> {
  const server = createServer((request, response) => {
    const token = open(new URLSearchParams(request.url?.split('?')[1]).get('code') ?? '')
    const text = token
      ? 'This computer is signed in. You can close this tab.'
      : 'The code is wrong.'
    response.writeHead(token ? 200 : 400, { 'content-type': 'text/html', connection: 'close' })
    response.end(PAGE + text, () => token && server.emit('token', token))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `${page}&port=${(server.address() as AddressInfo).port}`
  context.stderr.write(
    `Allow this computer in your browser. If no browser opens, go to:\n${url}\nFor a browser on another computer, add --no-browser.\n`,
  )
  openBrowser(url, context.environment['BROWSER'])
  try {
    const [token] = (await once(server, 'token', { signal: AbortSignal.timeout(WAIT_MS) })) as [
      string,
    ]
    return token
  } catch {
    throw new CommandFailure(
      'SIGN_IN_FAILED',
      'No browser has allowed this computer in 10 minutes.',
    )
  } finally {
    server.close()
  }
}

function openBrowser(url: string, chosen: string | undefined): void {
  // No shell, which would take the & in the address for its own.
  const ofSystem =
    platform === 'win32'
      ? ['rundll32', 'url.dll,FileProtocolHandler']
      : [platform === 'darwin' ? 'open' : 'xdg-open']
  const [program = '', ...args] = chosen ? [chosen] : ofSystem
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref()
}
