import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { chromium, type Page } from 'playwright-core'
import { cpuSecondsWith } from '../processes.ts'
import type { Host, Ide } from './host.ts'
import { LIMIT_MS } from './screen.ts'
import { Timeline } from './timeline.ts'
import { type Moment, USER_STEPS } from './user-steps.ts'

/** The measurements of one visit. */
export interface Visit {
  /** The seconds from the click to each moment. */
  readonly seconds: Readonly<Record<Moment, number>>
  /** The bytes of the sign-in and the home page. */
  readonly homeBytes: number
  /** The bytes after the home page, until the first output. */
  readonly ideBytes: number
  /** The processor time from the click on, of the browser and of the user's processes on the server. */
  readonly cpuSeconds: { readonly browser: number; readonly ide: number }
}

/** The circumstances of a visit. */
interface VisitPlan {
  readonly host: Host
  readonly ide: Ide
  /** The folder with the browser's cache and cookies. */
  readonly profile: string
  /** The path, without an extension, of the files for the timeline and the last screen. */
  readonly record: string | undefined
}

/** The time for which the user looks at the button before the click. */
const PAUSE_MS = 500

const CHROMIUM_OPTIONS = [
  '--no-sandbox',
  '--disable-gpu',
  // Without WebGL, VS Code renders its terminal as text that the benchmark can read.
  '--disable-3d-apis',
  '--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND',
]

/** Starts a browser, gets the result of 1+1 from a new session, and ends both. */
export async function visit(plan: VisitPlan): Promise<Visit> {
  const { host, profile, record } = plan
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: '/usr/bin/chromium',
    args: CHROMIUM_OPTIONS,
    viewport: { width: 1280, height: 800 },
  })
  context.setDefaultTimeout(LIMIT_MS)
  const page = context.pages()[0] ?? (await context.newPage())
  try {
    return await measure(page, plan)
  } finally {
    if (record !== undefined) await page.screenshot({ path: `${record}.png` })
    await context.close()
    await host.endSession()
  }
}

async function measure(page: Page, { host, ide, profile, record }: VisitPlan): Promise<Visit> {
  const { line, visitor } = host
  const atStart = line.downloaded
  await host.openHome(page)
  await line.quiet()
  const atHome = line.downloaded
  const click = await host.prepare(page, ide)
  await delay(PAUSE_MS)

  const browserBefore = cpuSecondsWith('cmdline', profile)
  const seconds: Partial<Record<Moment, number>> = {}
  const timeline = new Timeline()
  if (record !== undefined) timeline.watch(page.context())
  const clicked = performance.now()
  const reached = (moment: Moment): void => {
    if (moment in seconds) return
    seconds[moment] = (performance.now() - clicked) / 1000
    timeline.note(moment)
  }
  page.on('request', (request) => {
    const isIde =
      request.isNavigationRequest() && host.idePath.test(new URL(request.url()).pathname)
    if (isIde) reached('server ready')
  })
  try {
    await click()
    await USER_STEPS[ide](page, reached)
  } finally {
    if (record !== undefined) {
      mkdirSync(dirname(record), { recursive: true })
      writeFileSync(`${record}.txt`, timeline.text())
    }
  }
  return {
    seconds: seconds as Visit['seconds'],
    homeBytes: atHome - atStart,
    ideBytes: line.downloaded - atHome,
    cpuSeconds: {
      browser: cpuSecondsWith('cmdline', profile) - browserBefore,
      ide: cpuSecondsWith('environ', `HOME=${visitor.home}\0`),
    },
  }
}
