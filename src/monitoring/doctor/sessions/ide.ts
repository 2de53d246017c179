import { z } from 'zod'
import type { BuiltInIde } from '../../../config/ide-names.ts'
import { dataPaths } from '../../../config.ts'
import { hasOtherHosts } from '../../../ides/ides.ts'
import {
  familyOf,
  familyPaths,
  type IdeFamily,
  installCommand,
  whyBroken,
} from '../../../ides/install/installed.ts'
import { ignoredOptions } from '../../../ides/rstudio/rstudio.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, warning, type Check, type Finding } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { type Browser, isOpen } from './browser.ts'
import { socketPath } from './ide-socket.ts'
import {
  isElsewhere,
  OPENING_NEEDS,
  START_NEEDS,
  withSession,
  type ProbeSession,
} from './probe-session.ts'
import { missingProtections, sessionReader } from './protections.ts'

const UPGRADE =
  'Configure the load balancer to forward WebSockets: HTTP/1.1 and the headers Upgrade and Connection. There are examples in nginx/.'

/** What to do if changes of Atelier do not fit an IDE. The command to install it follows. */
const ADVICE: Readonly<Record<IdeFamily, string>> = {
  jupyter:
    'Sessions may start slowly, lose output or lack other protections, and their logs have the reasons. If the version is the cause, set ides.jupyter_versions to "tested", and install that version',
  vscode: 'Code in shared folders can run without asking. Install the tested version',
  rstudio: 'Use another version of RStudio Server, or remove it and install the tested RStudio',
}

/** Starts an IDE as a session on this server, opens its page and a WebSocket through the public address, and stops it. */
export function startsIde(ide: BuiltInIde, title: string): Check {
  return {
    name: `ide-${ide}`,
    area: 'sessions',
    looksAt: `whether ${title} starts and works`,
    dependsOn: START_NEEDS,
    async run(context) {
      const why = await whyBroken(familyPaths(dataPaths(context.config).ides, familyOf(ide)).link)
      if (why !== undefined && !hasOtherHosts(context.config)) {
        const mend = `Build it again: ${installCommand(ide)}`
        return { ...failed(`${title} does not work. ${why}`, mend), dependsOn: ['ides'] }
      }
      const broken = (error: unknown): Finding => {
        if (error instanceof CheckSkipped || !(error instanceof Error)) throw error
        return failed(
          `${title} does not work: ${error.message}`,
          `Start it yourself with "${ownCommand(`session start ${ide}${onNode(context)} --wait`)}", and check its log on the sessions page.`,
        )
      }
      return withSession(context, ide, async (session): Promise<Finding> => {
        const finding = await open(context, ide, title, session).catch(broken)
        return { ...finding, dependsOn: OPENING_NEEDS }
      }).catch(broken)
    },
  }
}

/** Returns the option that places a session on this server, if there are others. */
function onNode({ config, node }: DoctorContext): string {
  return config.cluster.enabled && node !== undefined ? ` --node ${node}` : ''
}

async function open(context: DoctorContext, ide: BuiltInIde, title: string, session: ProbeSession) {
  const { url, node, startedMs } = session
  const browser = (await context.browser()).at(context.publicUrl ?? context.address)
  const says = `${title} was ready on ${node} in ${(startedMs / 1000).toFixed(1)} s`
  const page = await browser.send('GET', url)
  if (page.status >= 400) {
    return failed(
      `${says}, but ${browser.address} responded with status ${page.status} to its page.`,
      'Check the logs of the load balancer and the node.',
    )
  }
  const well = (opens: string) =>
    isElsewhere(context, session)
      ? warning(
          `${says} and ${opens} at ${browser.address}. This did not test this server, ${context.node}.`,
          `Use the account of an administrator, who can choose the node: ${ownCommand(`doctor --user NAME --only ide-${ide}`)}`,
        )
      : ok(`${says} and ${opens} at ${browser.address}.`)
  const path = await socketPath(ide, browser, url)
  if (path !== undefined) {
    const socket = await browser.upgrade(path)
    if (!isOpen(socket)) {
      return failed(
        `${says}, but ${browser.address} does not forward WebSockets (status ${socket.status}).`,
        UPGRADE,
      )
    }
    socket.destroy()
  }
  const keepsOutput = context.config.ides.keep_notebook_output
  const leftOut = await leftOutChanges(ide, browser, { url, keepsOutput })
  const unprotected = await missingProtections(ide, browser, url)
  const problems = [unprotected, leftOut].filter((each) => each !== undefined)
  if (problems.length > 0) {
    return warning(
      `${says}. ${problems.join(' ')}`,
      `${ADVICE[familyOf(ide)]}: ${installCommand(ide)}`,
    )
  }
  const ignored = ide === 'rstudio' ? await ignoredOptions(sessionReader(browser, url)) : []
  if (ignored.length > 0) {
    return warning(`${says}. ${ignored.join(' ')}`, 'Correct or remove these lines.')
  }
  return well(path === undefined ? 'opens' : 'opens with a WebSocket')
}

const PAGES: Partial<Record<BuiltInIde, string>> = { jupyterlab: 'lab', 'jupyter-notebook': 'tree' }

/** Requests of a page that pass through changes of Atelier. A change may fail only when it is used. */
const REQUESTS = ['lab/api/settings', 'api/kernelspecs', 'lsp/status']

const reasonsByChange = z.record(z.string(), z.string())

/** Returns a sentence about the changes (atelier_jupyter/server.py) that a session's Jupyter runs without, if there are any. */
export async function leftOutChanges(
  ide: BuiltInIde,
  browser: Pick<Browser, 'send'>,
  { url, keepsOutput }: { readonly url: string; readonly keepsOutput: boolean },
): Promise<string | undefined> {
  const page = PAGES[ide]
  if (page === undefined) return undefined
  const get = (path: string) => browser.send('GET', url + path)
  // Notebook 6 has other pages, and gets no changes.
  if (!(await get(page)).body.includes('id="jupyter-config-data"')) return undefined
  await Promise.all(REQUESTS.map(get))
  const { status, body } = await get('api/atelier/left-out')
  if (status !== 200) return "It runs without Atelier's server extension."
  const names = Object.keys(reasonsByChange.parse(JSON.parse(body)))
  if (keepsOutput && (await get('api/atelier/stuck')).status !== 200) names.push('kept output')
  if (names.length === 0) return undefined
  return `It runs without these changes of Atelier, which do not fit its version or extensions: ${names.join(', ')}.`
}
