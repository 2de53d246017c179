import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { constants, userInfo } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { type Backend, type BackendDeps, checkSocketPath } from './backend.ts'
import { findServerR } from './choose-r.ts'
import { forward, tryConnect } from './forward.ts'
import type { ServerSettings } from './protocol.ts'
import { serverOptions } from './server-options.ts'

/** Starts an RStudio Server for this session alone, on a private socket. It serves the pages and starts R. */
export async function startServer(server: ServerSettings, deps: BackendDeps): Promise<Backend> {
  const { prefix, directory, state, history, pageParts, stop, log } = deps
  const { username: user } = userInfo()
  // A short name, because it is part of the paths of sockets.
  const data = join(directory, 'r')
  const socketPath = join(directory, 'rserver.sock')
  checkSocketPath(join(data, 'rstudio-rserver/session-server-rpc.socket'))
  checkSocketPath(join(data, 'rstudio-rsession', `${user}-d`))
  const { program: r, variables: rVariables } = await findServerR(server.file, deps.environment)
  const files = await deps.prepare({ rsession: server.rsession, rVariables })
  const { folder, config, environment, rsession, sessionConfig } = files
  const write = (file: string, text: string) => writeFileSync(file, text, { mode: 0o600 })
  for (const each of [data, join(folder, 'database')]) mkdirSync(each, { mode: 0o700 })
  // With the same key, an open page stays signed in when the session starts again.
  write(join(folder, 'secure-cookie-key'), state.secret('cookie-key'))
  write(join(folder, 'database.conf'), `provider=sqlite\ndirectory=${join(folder, 'database')}\n`)
  // The versions 2026.05 to 2026.07 exit if they find only the key of root (rstudio#18255).
  write(join(config, 'session-rpc-key'), randomBytes(32).toString('hex'))
  const options = serverOptions({
    user,
    prefix,
    socketPath,
    data,
    folder,
    sessionConfig,
    rsession,
    r,
  })
  const args = Object.entries(options)
    .filter(([name, value]) => value !== null && !server.lacks.includes(name))
    .map(([name, value]) => `--${name}=${value}`)
  // By default, the server's errors go to a file that this account cannot write, or to syslog.
  const env = { ...environment, USER: user, RS_LOGGER_TYPE: 'stderr' }
  const child = spawn(server.file, args, { env, stdio: ['ignore', 'inherit', 'inherit'] })
  child.on('error', (error) => log(`RStudio Server cannot start: ${error.message}`))

  return {
    async respond(request, response) {
      const socket = await tryConnect(socketPath)
      const refuse = () =>
        response.headersSent ? response.destroy() : response.writeHead(502).end()
      if (socket === undefined) return void refuse()
      const target = { socket, socketPath, state, history, pageParts, stop, log }
      await forward(request, response, target).catch(refuse)
    },
    upgrade: (request, socket, head) => void tunnel(request, socket, head, socketPath),
    ended: new Promise((resolve) => {
      child.once('close', (code, signal) => {
        resolve(signal === null ? Math.abs(code ?? 1) : 128 + constants.signals[signal])
      })
    }),
    close: () => void child.kill(),
  }
}

/** Connects a WebSocket of the browser, for example that of a Shiny app, with the server. */
async function tunnel(
  request: IncomingMessage,
  browser: Duplex,
  head: Buffer,
  path: string,
): Promise<void> {
  browser.on('error', () => {})
  const server = await tryConnect(path)
  if (server === undefined || browser.destroyed) {
    server?.destroy()
    browser.destroy()
    return
  }
  const headers = request.rawHeaders.map((word, at) => (at % 2 === 0 ? `${word}: ` : `${word}\r\n`))
  server.write(`${request.method} ${request.url} HTTP/1.1\r\n${headers.join('')}\r\n`, 'latin1')
  server.write(head)
  browser.on('error', () => server.destroy())
  server.on('error', () => browser.destroy())
  browser.pipe(server).pipe(browser)
}
