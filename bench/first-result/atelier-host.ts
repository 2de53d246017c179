import { setTimeout as delay } from 'node:timers/promises'
import type { SessionResponse } from '../../test/fixtures/api.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import type { Workplace } from '../workplace.ts'
import { type Host, TITLES } from './host.ts'
import { clickOn } from './screen.ts'
import { SlowLine } from './slow-line.ts'
import { Visitor } from './visitor.ts'

/** How long the floor lets a new session come to rest, in ms. */
const REST_MS = 3000

/**
 * Starts a complete Atelier with its default settings and the real IDEs in the folder `ides`. In its `floor`, the session
 * already runs, and the click opens it.
 */
export async function startAtelierHost(
  workplace: Workplace,
  ides: string,
): Promise<Host & { readonly floor: Host }> {
  const visitor = Visitor.create(workplace)
  const settings = [`ides.directory="${ides}"`, `launcher.user="${visitor.name}"`]
  const atelier = await startWholeAtelier(workplace, undefined, settings)
  const { user } = atelier
  const line = await SlowLine.to({ host: '127.0.0.1', port: Number(new URL(user.address).port) })
  const host: Host = {
    name: 'atelier',
    line,
    visitor,
    idePath: /^\/s\//,
    async openHome(page) {
      const [name = '', value = ''] = user.cookie.split('=')
      await page.context().addCookies([{ name, value, url: line.origin }])
      await page.goto(line.origin)
      await page.getByRole('button', { name: 'New session' }).first().waitFor()
    },
    async prepare(page, ide) {
      await page.getByRole('button', { name: 'New session' }).first().click()
      const dialog = page.getByRole('dialog', { name: 'New session' })
      await dialog.getByRole('radio', { name: TITLES[ide], exact: true }).press('Space')
      return clickOn(dialog.getByRole('button', { name: 'Start session' }))
    },
    async endSession() {
      const { body } = await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')
      for (const { id } of body.items) {
        await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
        await user.untilState(id, 'Stopped')
        // The second request removes the session from the list.
        await user.request('DELETE', `/api/v1/sessions/${id}`)
      }
    },
    async stop() {
      line.close()
      await atelier.stop()
    },
  }
  const prepare: Host['prepare'] = async (page, ide) => {
    const { body } = await user.request<SessionResponse>('POST', '/api/v1/sessions', { ide })
    await user.untilState(body.id, 'Active')
    await delay(REST_MS)
    return async () => void (await page.goto(line.origin + body.url, { waitUntil: 'commit' }))
  }
  return { ...host, floor: { ...host, name: 'floor', prepare, stop: async () => undefined } }
}
