import { readFileSync } from 'node:fs'
import { pipeline } from 'node:stream'
import { createWebSocketStream, WebSocketServer } from 'ws'
import type { AppAddress } from '../apps/front/app-address.ts'
import type { Backend } from '../apps/front/backend.ts'
import { type FrontSettings, SCREEN_PATH } from '../apps/front/protocol.ts'
import { withPageApi } from '../page-scripts.ts'

/** The command starts after its screen. If it fails within this time, in ms, the session fails before a user is sent there. */
const SETTLE_MS = 2000

const POLICY =
  "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; frame-ancestors 'none'"

/** Serves the page of a desktop, and joins its WebSockets to the VNC server. */
export function desktopBackend(deps: {
  readonly settings: FrontSettings
  readonly address: Pick<AppAddress, 'connect'>
}): Backend {
  const { settings, address } = deps
  // Read at once, because an upgrade replaces the files while the session runs.
  const read = (name: string) => readFileSync(new URL(name, import.meta.url), 'utf8')
  const script = `const TITLE = ${JSON.stringify(settings.title)}\n${read('page.js')}`
  const files = new Map([
    ['/', ['text/html', read('page.html')]],
    ['/.atelier/page.js', ['text/javascript', withPageApi(settings.sessionId, script)]],
    ['/.atelier/novnc.js', ['text/javascript', read('../../novnc.js')]],
  ])
  const sockets = new WebSocketServer({ noServer: true, path: SCREEN_PATH })
  let listensSince: number | undefined
  return {
    async isReady() {
      const socket = await address.connect().catch(() => undefined)
      socket?.destroy()
      if (socket === undefined) return false
      listensSince ??= performance.now()
      return performance.now() - listensSince >= SETTLE_MS
    },
    respond({ url = '' }, response) {
      const [type, text] = files.get(url.split('?', 1)[0] ?? '') ?? ['text/plain']
      const headers = {
        'content-type': `${type}; charset=utf-8`,
        'content-security-policy': POLICY,
        'cache-control': 'no-cache',
      }
      response.writeHead(text === undefined ? 404 : 200, headers).end(text)
    },
    upgrade(request, socket, head) {
      sockets.handleUpgrade(request, socket, head, (browser) => {
        const stream = createWebSocketStream(browser).on('error', () => {})
        address.connect().then(
          (screen) => pipeline(stream, screen, stream, () => stream.destroy()),
          () => stream.destroy(),
        )
      })
    },
  }
}
