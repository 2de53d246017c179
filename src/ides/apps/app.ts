import { PRIVATE_PORT_VARIABLE } from '../../launcher/service/job.ts'
import { shellWords } from '../../system/program-text.ts'
import { isDesktopUse } from '../desktop/desktop-use.ts'
import type { BrowserFrame, Ide, IdeCommand, IdeContext, IdeDeps, Probe } from '../ide.ts'
import { sessionScript } from '../session-script.ts'
import { isSshOnly, sshOnlyCommand } from '../ssh/ssh-only.ts'
import { WEB_APP_USE } from '../web-app-use.ts'
import { titleOfApp } from './chosen-app.ts'
import {
  EXPOSED,
  type FrontSettings,
  READY_PATH,
  SCREEN_PATH,
  SECRET_VARIABLE,
} from './front/protocol.ts'
import { publishedCommand } from './published/published-command.ts'

type AppDeps = Pick<IdeDeps, 'installation'> & Pick<FrontSettings, 'hasOwnNetwork'>

/**
 * Runs all apps of the site. Each is behind a front in its session, which adds the path and the secret. So nodes treat all
 * apps alike, and need no table to reach one.
 */
export class App implements Ide {
  readonly keepsPrefix = false
  readonly isUse = WEB_APP_USE.isUse
  readonly #deps: AppDeps

  constructor(deps: AppDeps) {
    this.#deps = deps
  }

  async command(context: IdeContext): Promise<IdeCommand> {
    const { app, program, prefix, sessionId, secret, publicUrl } = context
    if (app === undefined || program === undefined) {
      throw new Error('A session of an app needs the table of the app, and the program of Atelier.')
    }
    const { installation, hasOwnNetwork = false } = this.#deps
    const { table, values } = app
    if (!app.publication && isSshOnly(table)) return sshOnlyCommand({ ...installation, ...context })
    if (app.publication) {
      const base = { title: titleOfApp(app), command: table.command, hasOwnNetwork }
      return publishedCommand({ ...installation, ...context }, app.publication, base)
    }
    const settings: FrontSettings = {
      sessionId,
      title: titleOfApp(app),
      isDesktop: table.kind === 'desktop',
      hasOwnNetwork,
      prefix: table.keep_path ? prefix : '',
      secretHeader: table.secret_header,
      readyPath: table.ready_path,
    }
    const fields = Object.entries(values).map(([name, value]) => [
      `ATELIER_FIELD_${name.toUpperCase()}`,
      value,
    ])
    return {
      script: sessionScript(
        'ides/apps/app.sh',
        { ...installation, ...context },
        {
          GIVEN_SETTINGS: JSON.stringify(settings),
          GIVEN_MODULES: shellWords(table.modules),
          // A script of several lines has the line ends of its file.
          GIVEN_COMMAND: table.command.replaceAll('\r\n', '\n'),
          GIVEN_IS_DESKTOP: settings.isDesktop ? 'yes' : '',
          GIVEN_FILLS_WINDOW: table.fill_window ? 'yes' : '',
        },
      ),
      environment: {
        ...Object.fromEntries(table.variables.map((text) => text.split(/=(.*)/s, 2))),
        ...Object.fromEntries(fields),
        ATELIER_BASE_PATH: prefix,
        ATELIER_ORIGIN: publicUrl ?? app.origin,
        [SECRET_VARIABLE]: secret,
        ...(!settings.isDesktop && { [PRIVATE_PORT_VARIABLE]: '' }),
      },
    }
  }

  /** Returns no headers, because access to the socket of the front is enough. */
  headers(): Readonly<Record<string, string>> {
    return {}
  }

  async ready(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    return (await probe(READY_PATH, signal)).status === 200
  }

  async isExposed(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    return (await probe(READY_PATH, signal)).body === EXPOSED
  }

  /** Always returns false. Atelier detects computations by the CPU usage of the session's processes. */
  async busy(): Promise<boolean> {
    return false
  }

  readonly isUseFrame = (frame: BrowserFrame): boolean =>
    frame.path === SCREEN_PATH ? isDesktopUse(frame) : WEB_APP_USE.isUseFrame(frame)
}
