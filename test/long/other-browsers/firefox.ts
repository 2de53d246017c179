import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Test } from 'tap'
import { WebSocket } from 'ws'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { browserHome, type Driver, startProgram, WINDOW } from './driver.ts'

const PREFERENCES = {
  // Firefox then reaches only localhost, whatever its background services try.
  'network.dns.disabled': true,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'network.trr.mode': 5,
  'dom.push.connection.enabled': false,
  // Without WebGL, terminals render text that a test can read.
  'webgl.disabled': true,
  'ui.prefersReducedMotion': 1,
  'permissions.default.desktop-notification': 1,
}

interface HttpResponse {
  readonly id?: number
  readonly error?: string
  readonly message?: string
  readonly result?: unknown
}

type Evaluated =
  | { readonly type: 'success'; readonly result: { value?: string; sharedId?: string } }
  | { readonly type: 'exception'; readonly exceptionDetails: { text: string } }

/** Starts Debian's Firefox, and drives it by WebDriver BiDi. Unlike in headless Chromium, tabs in the background are hidden. */
export async function startFirefox(t: Test): Promise<Driver> {
  const home = await browserHome(t)
  const lines = Object.entries(PREFERENCES).map(([name, to]) => `user_pref("${name}", ${to});\n`)
  await writeFile(join(home, 'user.js'), lines.join(''))
  const output = startProgram(
    t,
    ['firefox-esr', '--headless', '--no-remote', '--profile', home, '--remote-debugging-port=0'],
    { HOME: home, MOZ_HEADLESS_WIDTH: `${WINDOW.width}`, MOZ_HEADLESS_HEIGHT: `${WINDOW.height}` },
  )
  const send = await connect(await until(() => /listening on (ws:\S+)\s/.exec(output())?.[1]))
  await send('session.new', {
    capabilities: { alwaysMatch: { unhandledPromptBehavior: 'accept' } },
  })

  const tabs = async () => {
    const tree = await send<{ contexts: { context: string }[] }>('browsingContext.getTree', {
      maxDepth: 0,
    })
    return tree.contexts.map((each) => each.context)
  }
  let [context = ''] = await tabs()
  const evaluate = async (expression: string) => {
    const asked = { expression, target: { context }, awaitPromise: true }
    const answer = await send<Evaluated>('script.evaluate', asked)
    if (answer.type === 'exception') throw new Error(answer.exceptionDetails.text)
    return answer.result
  }
  return {
    tabs,
    newTab: async () =>
      (await send<{ context: string }>('browsingContext.create', { type: 'tab' })).context,
    show: (tab) => send('browsingContext.activate', { context: (context = tab) }),
    closeTab: () => send('browsingContext.close', { context }),
    navigate: (url) => send('browsingContext.navigate', { context, url, wait: 'interactive' }),
    evaluate: async (expression) =>
      (
        await evaluate(
          `Promise.resolve(${expression}).then((value) => JSON.stringify(value ?? null))`,
        )
      ).value ?? 'null',
    perform: (source) => send('input.performActions', { context, actions: [source] }),
    async chooseFile(selector, path) {
      const { sharedId } = await evaluate(`document.querySelector(${JSON.stringify(selector)})`)
      await send('input.setFiles', { context, element: { sharedId }, files: [path] })
    },
    screenshot: async () =>
      (await send<{ data: string }>('browsingContext.captureScreenshot', { context })).data,
  }
}

/** Returns a function that sends a command and returns its result. */
async function connect(address: string) {
  const socket = new WebSocket(`${address}/session`)
  await once(socket, 'open')
  const waiting = new Map<number | undefined, (response: HttpResponse) => void>()
  socket.on('message', (data: Buffer) => {
    const response: HttpResponse = JSON.parse(data.toString())
    waiting.get(response.id)?.(response)
  })
  socket.on('error', () => undefined)
  socket.on('close', () => waiting.forEach((end) => end({ error: 'Firefox has ended' })))
  return async <T = void>(method: string, params: object): Promise<T> => {
    const id = waiting.size
    const { error, message, result } = await new Promise<HttpResponse>((resolve, reject) => {
      waiting.set(id, resolve)
      setTimeout(resolve, WAIT_LIMIT_MS, {
        error: 'no response',
        message: JSON.stringify(params),
      }).unref()
      socket.send(JSON.stringify({ id, method, params }), (failure) => failure && reject(failure))
    })
    if (error !== undefined) throw new Error(`${method}: ${error}: ${message}`)
    return result as T
  }
}
