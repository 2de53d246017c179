import type { Test } from 'tap'
import { freePort } from '../../../src/ides/apps/front/app-address.ts'
import { until } from '../../fixtures/until.ts'
import { browserHome, type Driver, startProgram, WINDOW } from './driver.ts'

/** Starts WebKitGTK, which has Safari's engine, on a screen of its own, and drives it by WebDriver. */
export async function startWebKit(t: Test): Promise<Driver> {
  const home = await browserHome(t)
  const size = `${WINDOW.width}x${WINDOW.height}x24`
  // Without a socket in /tmp, which tests in other network namespaces share.
  const screen = startProgram(
    t,
    ['Xvfb', '-displayfd', '1', '-nolisten', 'unix', '-screen', '0', size],
    {},
  )
  const display = await until(() => /^(\d+)\n/m.exec(screen())?.[1])
  // The driver does not say which port it has got for port 0.
  const port = await freePort()
  const output = startProgram(t, ['WebKitWebDriver', `--port=${port}`], {
    HOME: home,
    DISPLAY: `:${display}`,
    NO_AT_BRIDGE: '1',
  })
  const request = async <T>(method: string, path: string, body?: object): Promise<T> => {
    const sent = { method, ...(body && { body: JSON.stringify(body) }) }
    const response = await fetch(`http://127.0.0.1:${port}${path}`, sent)
    const { value } = (await response.json()) as { value: T }
    if (!response.ok) throw new Error(`${path}: ${JSON.stringify(value)}`)
    return value
  }
  await until(() => (output(), request('GET', '/status').catch(() => undefined)))
  const alwaysMatch = {
    // With another strategy, each command in JupyterLab waits for a page load that never comes.
    pageLoadStrategy: 'none',
    unhandledPromptBehavior: 'accept',
    timeouts: { script: 300_000 },
  }
  const { sessionId } = await request<{ sessionId: string }>('POST', '/session', {
    capabilities: { alwaysMatch },
  })
  t.teardown(() => request('DELETE', `/session/${sessionId}`).catch(() => undefined))
  const get = <T>(path: string) => request<T>('GET', `/session/${sessionId}${path}`)
  const post = <T = void>(path: string, body: object) =>
    request<T>('POST', `/session/${sessionId}${path}`, body)
  const evaluate = (expression: string) =>
    post<string>('/execute/sync', {
      script: `return Promise.resolve(${expression}).then((value) => JSON.stringify(value ?? null))`,
      args: [],
    })
  return {
    tabs: () => get('/window/handles'),
    newTab: async () => (await post<{ handle: string }>('/window/new', { type: 'tab' })).handle,
    async show(handle) {
      await post('/window', { handle })
      await post('/window/rect', WINDOW)
    },
    closeTab: () => request('DELETE', `/session/${sessionId}/window`),
    async navigate(url) {
      await evaluate('window.isLeft = true')
      await post('/url', { url })
      await until(async () => (await evaluate('window.isLeft').catch(() => '')) === 'null')
    },
    evaluate,
    perform: (source) => post('/actions', { actions: [source] }),
    async chooseFile(value, text) {
      const element = await post<Record<string, string>>('/element', {
        using: 'css selector',
        value,
      })
      await post(`/element/${Object.values(element).join()}/value`, { text })
    },
    screenshot: () => get('/screenshot'),
  }
}
