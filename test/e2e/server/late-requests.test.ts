import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import type { SessionJson } from '../../../src/api/sessions/session-json.ts'
import type { BinPage } from '../../../src/files/protocol.ts'
import { STATES } from '../../../src/ides/rstudio/front/protocol.ts'
import { signIn } from '../../fixtures/api.ts'
import { jobProcesses, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { needs } from '../../fixtures/needs.ts'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { until } from '../../fixtures/until.ts'

t.test('requests that rest on an outdated state', needs('accounts'), async (t) => {
  const { name, home, uid } = await makeAccount(t)
  const atelier = await startTestAtelier(t, [`launcher.user="${name}"`])
  const user = await signIn(atelier.signInLink)
  const api = async <T>(method: string, path: string, body?: object) =>
    (await user.request<T>(method, `/api/v1${path}`, body)).body
  const changed = { error: { code: 'STATE_CHANGED' } }

  await t.test('a start in a folder that is missing or closed is refused', async (t) => {
    const start = (folder: string) =>
      api('POST', '/sessions', { ide: 'jupyterlab', folder: join(home, folder) })
    mkdirSync(join(home, 'closed'), { mode: 0o700 })
    t.match(await start('thesys'), { error: { code: 'FOLDER_NOT_FOUND', message: /thesys/ } })
    t.match(await start('closed'), { error: { code: 'FOLDER_CLOSED' } })
    await until(async () => (await jobProcesses(atelier.directory)).length === 0)
  })

  await t.test('an edit of a schedule does not undo another one', async (t) => {
    writeFileSync(join(home, 'a.sh'), 'true', { mode: 0o644 })
    const request = { script: join(home, 'a.sh'), args: ['first'] }
    const { id, revision } = await api<ScheduleJson>('POST', '/schedules', {
      cron: '0 3 * * *',
      request,
    })
    const path = `/schedules/${id}`
    await api('POST', `${path}/run`)
    await api('PATCH', path, { enabled: false })
    const edit = (body: object) => api('PATCH', `${path}?revision=${revision}`, body)
    t.match(await edit({ request: { args: ['second'] } }), { id }, 'a run or a pause is no edit')
    t.match(await edit({ cron: '0 4 * * *', request }), changed)
    t.strictSame((await api<ScheduleJson>('GET', path)).request.args, ['second'])
  })

  await t.test('a late undrain does not end a later drain', async (t) => {
    const path = `/nodes/${(await api<{ items: NodeJson[] }>('GET', '/nodes')).items[0]?.name}`
    const { drainVersion } = await api<NodeJson>('POST', `${path}/drain`)
    const undrain = () => api('POST', `${path}/undrain?drainVersion=${drainVersion}`)
    t.match(await undrain(), { draining: false })
    await api('POST', `${path}/drain`)
    t.match(await undrain(), changed)
    t.match(await api('DELETE', `${path}?startedAt=2020-01-01T00:00:00Z`), changed)
    await api('POST', `${path}/undrain`)
  })

  await t.test(
    'a state that a removal has left behind reaches the bin, and returns as a session',
    async (t) => {
      const [removed, unknown] = ['removed00001', 'unknown00001']
      const script = `for id in ${removed} ${unknown}; do mkdir -p ${STATES}/$id/sessions; echo $id >${STATES}/$id/draft; done`
      await execa('sh', ['-ec', script], { cwd: home, uid })
      await withBuiltInDatabase(atelier.directory, (client) =>
        client.query('insert into atelier.removed_sessions (id, epoch) values ($1, 1)', [removed]),
      )
      const { items } = await api<BinPage>('GET', '/files/bin')
      t.strictSame(
        items.map((entry) => entry.name),
        [`RStudio session ${removed}`],
      )
      t.ok(existsSync(join(home, STATES, unknown)), 'a missing row proves no removal')
      const restore = () => api('POST', '/files/restore', { paths: [items[0]?.path] })
      await restore()
      await restore()
      const sessions = (await api<{ items: SessionJson[] }>('GET', '/sessions')).items
      t.strictSame(
        sessions.map(({ state }) => state),
        ['Stopped'],
      )
      const ofOldPage = {
        method: 'DELETE',
        headers: { 'x-atelier-person': 'true', origin: atelier.address },
      }
      const stop = await user.fetch(`/api/v1/sessions/${sessions[0]?.id}`, ofOldPage)
      t.match(await stop.json(), changed, '"Stop" on a page of release 0.5.0 removes nothing')
      t.equal(
        readFileSync(join(home, STATES, sessions[0]?.id ?? '', 'draft'), 'utf8'),
        `${removed}\n`,
      )
    },
  )
})
