import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { failed, ok, skipped, type Check } from '../check.ts'
import { type Browser, isOpen } from './browser.ts'
import { socketPath } from './ide-socket.ts'
import { OPENING_NEEDS, START_NEEDS, withSession } from './probe-session.ts'

/** Jupyter sends a heartbeat every 30 s, so a proxy with a shorter timeout disconnects users. */
const HELD_MS = 35_000

const idesBody = z.object({ items: z.array(z.object({ name: z.string(), state: z.string() })) })

/** Keeps a WebSocket of a session open without sending data, like the page of a user who only reads. */
export const longConnections: Check = {
  name: 'long-connections',
  area: 'sessions',
  looksAt: 'whether an idle WebSocket stays open',
  dependsOn: [...START_NEEDS, ...OPENING_NEEDS, 'ide-jupyterlab', 'ide-jupyter-notebook'],
  async run(context) {
    const { publicUrl, signal } = context
    if (publicUrl === undefined) return skipped('The public address is unknown.')
    const own = await context.browser()
    const ide = await installedJupyter(own)
    if (ide === undefined) return skipped('This check needs Jupyter, which is not installed.')
    return withSession(context, ide, async ({ url }) => {
      const browser = own.at(publicUrl)
      const socket = await browser.upgrade((await socketPath(ide, browser, url)) ?? url)
      if (!isOpen(socket)) return skipped('WebSockets do not work; see the check "websocket".')
      const begin = performance.now()
      socket.resume()
      const isCut = await Promise.race([
        once(socket, 'close').then(() => true),
        delay(HELD_MS, false, { signal }),
      ])
      const seconds = Math.round((performance.now() - begin) / 1000)
      socket.destroy()
      if (!isCut) return ok(`An idle WebSocket is still open after ${seconds} s.`)
      const finding = failed(
        `${publicUrl} closes an idle WebSocket after ${seconds} s.`,
        'Increase the timeout of the load balancer to one hour (nginx: proxy_read_timeout 1h; HAProxy: timeout tunnel 1h).',
      )
      return { ...finding, dependsOn: [] }
    })
  },
}

async function installedJupyter(browser: Browser) {
  const { items } = idesBody.parse(JSON.parse((await browser.send('GET', '/api/v1/ides')).body))
  const isThere = (wanted: string) =>
    items.some(({ name, state }) => name === wanted && state === 'installed')
  return (['jupyterlab', 'jupyter-notebook'] as const).find(isThere)
}
