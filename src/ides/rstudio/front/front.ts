import { once } from 'node:events'
import { chmodSync, rmSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { homedir } from 'node:os'
import { History } from '../../versions/history.ts'
import type { Backend, RSessionStart } from './backend.ts'
import { chooseInImage, chooseOnHost } from './choose-rstudio.ts'
import { firstPrompt } from './first-prompt.ts'
import { respondWithRetry, sendJson } from './forward.ts'
import { ownSession } from './own-session.ts'
import { PageParts } from './page-parts.ts'
import { respondToTrustRequest, pageScript, SCRIPT_PATH, TRUST_PATH } from './page.ts'
import {
  type Crash,
  type Environment,
  type FrontSettings,
  type FrontStatus,
  STATUS_PATH,
} from './protocol.ts'
import { RProcess } from './r-process.ts'
import { startServer } from './server-process.ts'
import { writeRunFiles } from './run-files.ts'
import { SessionState } from './session-state.ts'
import { SavedWorkspace } from './saved-workspace.ts'
import { readSiteOptions } from './site-options-files.ts'
import { checkSiteOptions } from './site-options.ts'

/** The exit code if R could not save its workspace (EX_IOERR of sysexits.h). */
const NOT_SAVED = 74

/** The process in which the front runs. */
interface FrontContext {
  readonly settings: FrontSettings
  /** The folder that RStudio opens at the first start of the session. */
  readonly folder: string
  /** The folder with the host's files if the session runs in an image, else empty. */
  readonly hostRoot: string
  readonly environment: Environment
  /** Aborted when the session must stop. */
  readonly stop: AbortSignal
  readonly log: (line: string) => void
}

/**
 * Serves RStudio on the session's socket until the session is stopped or RStudio Server ends. Then lets R save its
 * workspace, and responds to the node meanwhile. Returns the exit code, which is 0 only if nothing was lost. Throws if
 * RStudio cannot start.
 */
export async function runFront(context: FrontContext): Promise<number> {
  const { settings, folder, hostRoot, environment, stop, log } = context
  const { ATELIER_DIRECTORY: directory = '', ATELIER_SOCKET: socket = '' } = environment
  const state = new SessionState({ ...settings, environment, log })
  const isNew = state.open(folder)
  state.requireProject()
  const workspace = new SavedWorkspace(state)
  const lost = workspace.recover()
  const r = new RProcess(directory)
  const parts = { ...settings, directory, state, stop, log }
  let ignoredOptions: readonly string[] = []
  const prepare = async ({ rsession, rVariables, variables }: RSessionStart) => {
    const { values: siteOptions, ignored } = await checkSiteOptions(
      readSiteOptions(environment, hostRoot),
      { rsession, environment: { ...environment, ...rVariables }, directory, log },
    )
    ignoredOptions = ignored
    for (const sentence of ignored) log(sentence)
    const start = { rsession, siteOptions, environment: { ...environment, ...variables } }
    const files = writeRunFiles({ ...parts, ...start, folder: isNew ? folder : undefined })
    workspace.forgetVariables(files.ephemeral)
    workspace.backUp()
    return files
  }
  let crash: Crash | null = null
  const onCrash = (isKilled: boolean) => {
    crash = { at: Date.now(), isKilled, restoresFrom: workspace.savedAt() }
  }
  const maxBytes = (settings.historyMib ?? 0) * 2 ** 20
  const history = new History({ home: homedir(), maxBytes })
  const pageParts = new PageParts({ home: homedir() })
  const deps = { ...parts, environment, history, pageParts, prepare, onCrash }
  const chosen = hostRoot === '' ? chooseOnHost(settings) : await chooseInImage(settings, deps)
  const backend = await ('server' in chosen
    ? startServer(chosen.server, deps)
    : ownSession(chosen.build, deps))

  const savedBytes = workspace.progress()
  let isEnding = false
  const status = (): FrontStatus => ({
    busy: r.isAlive() && (state.property('executing') === '1' || r.hasBackgroundJob()),
    savedBytes: isEnding ? savedBytes() : null,
    lost,
    crash,
    folders: {
      working: state.property('working-dir') || folder,
      start: /^[~/].*/.exec(state.property('project') ?? '')?.[0] ?? folder,
    },
    ignoredOptions,
  })
  const script = pageScript(settings)
  const respondWithPrompt = firstPrompt()
  const serve: Backend['respond'] = async (request, response) => {
    if (await respondWithPrompt(request, response)) return
    if (!(await pageParts.respond(request, response))) await backend.respond(request, response)
  }
  const respond: RequestListener = (request, response) => {
    if (request.url === STATUS_PATH) return sendJson(response, status())
    if (request.url === TRUST_PATH) return void respondToTrustRequest(request, response, directory)
    if (request.url === SCRIPT_PATH) {
      const headers = { 'content-type': 'text/javascript', 'cache-control': 'no-store' }
      return void response.writeHead(200, headers).end(script)
    }
    if (stop.aborted) return respondWithRetry(response)
    serve(request, response).catch((error: unknown) => {
      log(`RStudio cannot respond to ${request.url?.split('?')[0]}: ${String(error)}`)
      response.destroy()
    })
  }
  // Uploads have no time limit, and the node decides when to close its connections.
  const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, respond)
  server.on('upgrade', backend.upgrade)
  rmSync(socket, { force: true })
  await once(server.listen(socket), 'listening')
  // The group of the folder is that of the node.
  chmodSync(socket, 0o660)

  const stopped = stop.aborted ? Promise.resolve(0) : once(stop, 'abort').then(() => 0)
  const exitCode = await Promise.race([stopped, backend.ended])
  if (!state.isOwn()) {
    log('This session was started again on another server, so R does not save its workspace here.')
    await r.end('SIGKILL')
    return exitCode
  }
  const hasWork = r.isAlive() && state.property('running') === '1'
  isEnding = true
  backend.close()
  await r.end('SIGTERM')
  if (workspace.finish({ hasWork })) return stop.aborted ? 0 : exitCode
  log('R could not save its workspace. Check whether the home directory is full.')
  return NOT_SAVED
}
