import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { commandExists } from '../../install/system-packages.ts'
import { type Backend, type BackendDeps, checkSocketPath } from './backend.ts'
import { environmentOfR } from './choose-r.ts'
import { forward, pathOf, respondWithRetry, sendJson, tryConnect } from './forward.ts'
import { frontEnd } from './front-end.ts'

/** The pause between two attempts to reach an rsession that is starting or ending, in ms. */
const RETRY_MS = 25
/** How often one request starts R. A second start is normal, because an R that is just ending does not count. */
const STARTS = 2
/** The exit codes of rsession after `q()`, before a restart or a switch of project, and after a save on request. */
const [QUIT, RESTART, SAVED] = [0, 100, 101]
/** How long R may take to exit after it has closed its connections, in ms. */
const EXIT_MS = 10_000
/** The requests that make R exit. */
const ENDS_R = /^\/rpc\/(suspend_for_restart|quit_session)$/

/** The errors of RStudio's JSON-RPC with which its page knows how to deal. */
const CANNOT_CONNECT = {
  code: 1,
  message:
    'R has ended unexpectedly. Reload this page to start it again. If that fails, check your .Rprofile, your .RData and the memory limit of this session.',
}
/** Without Quarto, RStudio renders a .qmd file as R Markdown, which ignores its format and options. */
const RENDER = '/rpc/render_rmd'
const NO_QUARTO = {
  code: 100,
  message:
    'Quarto is not installed on this server. An administrator can fix this: atelier ide install rstudio',
}
const UNAVAILABLE = { code: 2, message: 'Service unavailable' }

/**
 * Does the work of RStudio Server for the RStudio that Atelier installs. It serves the front end and starts rsession when
 * a page needs R: at first, after "Restart R", after `q()` and after a switch of project. Throws if no R is usable.
 */
export async function ownSession(build: string, deps: BackendDeps): Promise<Backend> {
  const { prefix, directory, state, history, pageParts, stop, log } = deps
  const { username, uid } = userInfo()
  const rstudio = join(build, 'env/lib/rstudio')
  // All accounts may use the socket of rsession, so its folder is private.
  const sockets = join(directory, 'r')
  const socketPath = join(sockets, `${username}-d`)
  checkSocketPath(socketPath)
  mkdirSync(sockets, { recursive: true, mode: 0o700 })
  const rVariables = await environmentOfR(build, deps)
  const files = await deps.prepare({
    rsession: join(rstudio, 'bin/rsession'),
    rVariables,
    variables: {
      ...rVariables,
      RS_SESSION_TMP_DIR: sockets,
      RSTUDIO_LIMIT_RPC_CLIENT_UID: String(uid),
      RSTUDIO_MINIMUM_USER_ID: '0',
    },
  })
  const args = [
    '--program-mode=server',
    `--user-identity=${username}`,
    `--config-file=${files.sessionConfig}`,
    `--session-root-path=${prefix}`,
    `--launcher-token=${randomBytes(4).toString('hex')}`,
  ]
  const serveFile = frontEnd({ build, prefix, csrfToken: state.secret('csrf') })
  const { PATH = '', RSTUDIO_QUARTO: named } = files.environment
  const hasQuarto =
    named !== undefined || (await commandExists('quarto', `${PATH}:${join(build, 'env/bin')}`))
  let child: ChildProcess | undefined
  /** Resolves with the exit code of the R that was started last. */
  let exited: Promise<unknown> | undefined

  const start = (): void => {
    const env = files.environment
    child = spawn(files.rsession ?? '', args, { env, stdio: ['ignore', 'inherit', 'inherit'] })
    child.on('error', (error) => {
      log(`R cannot start: ${error.message}`)
      child = undefined
    })
    exited = new Promise((resolve) => child?.once('exit', resolve))
    child.once('exit', (code, signal) => {
      const how = signal ?? `exit code ${code}`
      if (code !== QUIT && code !== RESTART && code !== SAVED) {
        log(`R has ended with ${how}.\n${state.logTail()}`)
        deps.onCrash(signal === 'SIGKILL')
      }
      child = undefined
    })
  }

  const reach = async (response: ServerResponse): Promise<Socket | undefined> => {
    for (let starts = 0; !stop.aborted && !response.destroyed; await delay(RETRY_MS)) {
      const socket = await tryConnect(socketPath)
      if (socket !== undefined) return socket
      if (child !== undefined || stop.aborted) continue
      if (starts++ === STARTS) break
      start()
    }
    return undefined
  }

  return {
    async respond(request, response) {
      if (await serveFile(request, response)) return
      if (pathOf(request) === '/rpc/client_init') noteAddress(request, files.folder)
      const body = !hasQuarto && pathOf(request) === RENDER ? await text(request) : undefined
      if (body !== undefined && /\.qmd"/i.test(body))
        return sendJson(response, { error: NO_QUARTO })
      const socket = await (startsR(request) ? reach(response) : tryConnect(socketPath))
      if (socket === undefined)
        return stop.aborted ? respondWithRetry(response) : refuse(request, response)
      const end = exited
      const headers = { 'x-rstudiouseridentity': username }
      const target = {
        socket,
        socketPath,
        headers,
        body,
        state,
        history,
        pageParts,
        prefix,
        stop,
        log,
      }
      await forward(request, response, target).catch(async () => {
        // An R that restarts drops the calls that wait for it, such as input that follows at once.
        const isDropped =
          pathOf(request).startsWith('/rpc/') &&
          !response.headersSent &&
          !ENDS_R.test(pathOf(request)) &&
          (await Promise.race([end, delay(EXIT_MS)])) === RESTART
        if (isDropped) respondWithRetry(response)
        else refuse(request, response)
      })
    },
    // This rsession has no WebSockets below its own path.
    upgrade: (_, socket) => void socket.end('HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n'),
    ended: new Promise(() => {}),
    close() {},
  }
}

/** Notes the address of the session as the browser sees it, for local-urls.R. */
function noteAddress({ headers }: IncomingMessage, folder: string): void {
  try {
    writeFileSync(join(folder, 'address'), new URL('..', String(headers['x-rstudio-request'])).href)
  } catch {
    // RStudio must also open on a full disk.
  }
}

/** Returns false for requests that a page also sends after R has quit. */
function startsR(request: IncomingMessage): boolean {
  const isPoll = pathOf(request).startsWith('/events/')
  return !isPoll && request.headers['x-rstudio-session-required'] === undefined
}

function refuse(request: IncomingMessage, response: ServerResponse): void {
  const path = pathOf(request)
  if (response.headersSent) response.destroy()
  else if (path.startsWith('/events/')) sendJson(response, { error: UNAVAILABLE })
  else if (path.startsWith('/rpc/')) sendJson(response, { error: CANNOT_CONNECT })
  else response.writeHead(502, { 'content-type': 'text/plain' }).end(CANNOT_CONNECT.message)
}
