import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { execa } from 'execa'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import {
  NAVIGATION,
  open,
  publish,
  untilPublication,
  visit,
  writeFiles,
} from '../../fixtures/publications.ts'
import { until } from '../../fixtures/until.ts'
import { startSite } from './site.ts'

const APP = await readFile(
  new URL('../../fixtures/sessions/published-app.py', import.meta.url),
  'utf8',
)

interface Report {
  readonly word: string
  readonly headers: Readonly<Record<string, string>>
  readonly variables: Readonly<Record<string, string>>
}

t.test('apps have lasting addresses', async (t) => {
  const { cluster, first, second, group, accounts, owner, member, administrator } = await startSite(
    t,
    {
      cluster: { lease_seconds: 10 },
      routing: { app_domain: 'apps.example' },
    },
  )
  const path = join(accounts.owner.home, 'board')
  const write = (files: Record<string, string>) => writeFiles(path, files, accounts.owner)
  await write({ 'serve.py': APP, word: 'one', 'data/live': 'old' })
  for (const name of ['NAMED', 'OTHER'])
    await owner.request('PUT', `/api/v1/secrets/${name}`, { valueBase64: btoa(`value of ${name}`) })
  const fields = {
    path,
    command: 'exec python3 serve.py',
    live: ['data'],
    secrets: ['NAMED'],
    readers: [group],
  }
  const { id, url, managed } = await publish(owner, fields)
  t.equal(managed?.problem, null)
  const api = `/api/v1/publications/${id}`
  const starts = async () =>
    (await readFile(join(path, '../starts'), 'utf8')).split('\n').length - 1
  /** Signs in at the app, and returns a function that requests one of its paths. */
  const enter = async (user: ApiUser) => {
    const page = await until(async () => {
      const response = await visit(user, url)
      return response.status === 200 && response
    })
    return (at = '/', headers = {}) =>
      open(new URL(at, page.url), { cookie: page.cookie, ...headers })
  }
  const request = await enter(member.at(second.address))
  const report = async (headers = {}) => (await json(await request('/', headers))) as Report
  const untilAnswers = (send = request) =>
    until(async () => (await send('/', NAVIGATION)).resume().statusCode === 200)
  const untilState = (state: string) =>
    untilPublication(owner, id, (each) => each.managed?.state === state)
  const stop = async () => {
    await owner.request(
      'DELETE',
      `/api/v1/sessions/${(await untilState('awake')).managed?.session}`,
    )
    await untilState('asleep')
  }

  await t.test(
    'the app learns its visitor, who cannot forge that, and gets only the named secret',
    async (t) => {
      const { headers, variables } = await report({
        'x-atelier-user': 'root',
        x_atelier_user: 'root',
      })
      t.match(headers, {
        'x-atelier-user': accounts.member.name,
        x_atelier_user: undefined,
        cookie: undefined,
      })
      t.match(variables, { NAMED: 'value of NAMED', OTHER: undefined, ATELIER_TOKEN: undefined })
      t.equal((await visit(administrator, url)).status, 404)
      t.not((await request('/', { cookie: '' })).statusCode, 200)
    },
  )

  await t.test('an edit goes live only in live data', async (t) => {
    await write({ word: 'two', 'data/live': 'new' })
    t.match(await report(), { word: 'one', 'data/live': 'new' })
  })

  await t.test(
    'a version that does not answer never takes over, and one that answers loses no request',
    async (t) => {
      await write({ 'serve.py': 'import no_such_package' })
      t.match(await publish(owner, { path }), {
        current: { number: 1 },
        managed: { problem: { log: /no_such_package/ } },
      })
      t.equal((await report()).word, 'one')
      await write({ 'serve.py': APP })
      const publishing = publish(owner, { path })
      while ((await report()).word !== 'two');
      t.match(await publishing, { current: { number: 2 }, managed: { problem: null } })
    },
  )

  await t.test(
    'asleep it has no process, and a hundred visitors on two nodes wake it once',
    async (t) => {
      const requests = [request, await enter(member)]
      await stop()
      await until(
        async () =>
          (
            await execa('pgrep', ['-u', accounts.owner.name, '-f', 'serve.py|app-front'], {
              reject: false,
            })
          ).failed,
      )
      const before = await starts()
      t.equal((await request()).statusCode, 503, 'what a forgotten tab asks for is no visit')
      await Promise.all(Array.from({ length: 100 }, (_, n) => untilAnswers(requests[n % 2])))
      t.equal(await starts(), before + 1)
    },
  )

  await t.test('its owner hears of a crash, and the next visit starts it again', async (t) => {
    await request('/crash').catch(() => undefined)
    const crashed = await untilPublication(owner, id, (each) => each.managed?.crash)
    t.match(crashed.managed?.crash?.log, 'out of coffee')
    await untilAnswers()
  })

  await t.test('a removal of a reader ends open connections on all nodes', async (t) => {
    const streams = [await request('/stream'), await (await enter(member))('/stream')]
    t.same(
      streams.map(({ statusCode }) => statusCode),
      [200, 200],
    )
    await owner.request('PATCH', api, { readers: [] })
    await until(() => streams.every((stream) => stream.resume().destroyed))
    t.equal((await request()).statusCode, 404)
  })

  await t.test('a colleague who takes it over must agree that it gets secrets', async (t) => {
    await owner.request('PUT', `${api}/offer`, { user: accounts.member.name })
    t.match(await member.request('POST', `${api}/accept`, {}), {
      status: 400,
      body: { error: { message: /NAMED/ } },
    })
  })

  let survivor = owner
  await t.test(
    'it is back after the death of its node, with the same address and readers',
    async (t) => {
      await owner.request('PATCH', api, { readers: [group] })
      const session = await owner.session((await untilState('awake')).managed?.session ?? '')
      const [dead, alive] = session.node === first.name ? [first, second] : [second, first]
      await dead.die()
      t.match(await json(await (await enter(member.at(alive.address)))()), { word: 'two' })
      survivor = owner.at(alive.address)
    },
  )

  await t.test('its removal stops it, and the audit log has its history', async (t) => {
    t.equal((await survivor.request('DELETE', api)).status, 204)
    await until(
      async () =>
        (await execa('pgrep', ['-u', accounts.owner.name, '-f', 'serve.py'], { reject: false }))
          .failed,
    )
    await until(async () => {
      const rows = await cluster.db.query<{ action: string }>(
        `select distinct action from atelier.audit_log where action like 'publication.%'`,
      )
      return ['published', 'opened', 'changed', 'removed'].every((action) =>
        rows.some((row) => row.action === `publication.${action}`),
      )
    })
  })
})
