import { existsSync } from 'node:fs'
import { execa } from 'execa'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'

t.test('variables and unsaved text outlast a second stop, and return from the bin', async (t) => {
  const { atelier, user, context, start, stop, startAgain } = await rstudioUser(t)
  const { session, rstudio, page, state } = await start({ name: 'thesis' })
  await rstudio.value('model <- 42')
  await rstudio.draft('# a day of typing')
  await until(
    async () => (await execa('grep', ['-r', 'a day of typing', state], { reject: false })).stdout,
  )
  await page.close()

  // This page hears nothing of the session's end.
  const home = await context.newPage()
  await home.route('**/api/v1/events*', (route) => route.abort())
  const list = (await user.request('GET', '/api/v1/sessions')).body
  await home.route(/\/api\/v1\/sessions(\?|$)/, (route) => route.fulfill({ json: list }))
  await home.goto(atelier.address)
  await home.getByRole('button', { name: 'Stop thesis' }).click()
  await stop(session)
  await home.getByRole('dialog').getByRole('button', { name: 'Stop' }).click()
  await home.getByRole('button', { name: 'Start again thesis' }).waitFor()
  t.ok(existsSync(state), 'the second stop changes nothing')

  await home.unrouteAll()
  await home.reload()
  await home.getByRole('button', { name: /^More.* thesis/ }).click()
  await home.getByRole('menuitem', { name: 'Remove…' }).click()
  await home.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await until(() => !existsSync(state))

  await home.goto(`${atelier.address}/files`)
  await home.getByRole('button', { name: 'Bin' }).click()
  await home.getByRole('button', { name: 'Restore RStudio session thesis' }).click()
  await home.getByText('The session is back on the home page.').waitFor()
  const { items } = (await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions'))
    .body
  t.strictSame(
    items.map(({ name }) => name),
    ['thesis'],
  )
  const restored = await RStudioPage.open(home, user, await startAgain({ id: items[0]?.id ?? '' }))
  t.equal(await restored.value('model'), '42')
  await restored.editor.getByText('a day of typing').waitFor()
  t.match((await user.request('GET', '/api/v1/files/bin')).body, { total: 0 })
})

t.test('a session whose project has moved does not start without its variables', async (t) => {
  const { account, user, start, stop, startAgain, write } = await rstudioUser(t)
  await write({ 'study/study.Rproj': 'Version: 1.0\n' })
  const [study, moved] = [join(account.home, 'study'), join(account.home, 'moved')]
  const { session, rstudio, page } = await start({ folder: study })
  await rstudio.value('w <- 7')
  await stop(session)
  await rename(study, moved)
  await user.request('POST', `/api/v1/sessions/${session.id}/restart`)
  const logTail = (await user.untilState(session.id, 'Failed')).logTail ?? ''
  t.match(logTail, `saved in the project ${study}, which is missing`)
  const load = /load\(.*\)/.exec(logTail)?.[0]
  t.equal((await execa('Rscript', ['-e', `${load}; cat(w)`])).stdout, '7')
  await rename(moved, study)
  t.equal(await (await RStudioPage.open(page, user, await startAgain(session))).value('w'), '7')
})
