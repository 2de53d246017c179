import { randomBytes } from 'node:crypto'
import { readFile, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import t from 'tap'
import type { PublicationListJson } from '../../../src/api/publications/publication-json.ts'
import { open, publish, visit, writeFiles } from '../../fixtures/publications.ts'
import { until } from '../../fixtures/until.ts'
import { startSite } from './site.ts'

const NOTEBOOK = JSON.stringify({
  nbformat: 4,
  cells: [
    {
      cell_type: 'code',
      execution_count: 1,
      source: 'password = "hunter2"',
      outputs: [{ output_type: 'stream', name: 'stdout', text: 'the result' }],
    },
  ],
})

t.test('documents have lasting addresses', async (t) => {
  const { cluster, first, second, group, accounts, owner, member, administrator } = await startSite(
    t,
    { limits: { '*': { published_mib: 40 } } },
  )
  const folder = join(accounts.owner.home, 'reports')
  const write = (files: Record<string, string>) => writeFiles(folder, files, accounts.owner)
  await write({
    'sales.html': '<img src="plot 1.svg"><a href="salaries.csv">x</a>January',
    'plot 1.svg': '<svg/>',
    'salaries.csv': 'secret',
    'study.ipynb': NOTEBOOK,
  })
  const path = join(folder, 'sales.html')
  const { id, url } = await publish(owner, { path, readers: [group] })
  const api = `/api/v1/publications/${id}`
  const untilStatus = (status: number, user = member.at(second.address), at = url) =>
    until(async () => {
      const response = await visit(user, at)
      return response.status === status && response
    })

  await t.test(
    'a reader gets the copy from any node, in a sandbox, with only what the page loads',
    async (t) => {
      await write({ 'sales.html': 'February' })
      const page = await untilStatus(200)
      t.match(page, {
        body: /January$/,
        headers: { 'content-security-policy': /^sandbox (?!.*same-origin)/ },
      })
      t.equal(await text(await open(new URL('plot%201.svg', page.url))), '<svg/>')
      t.equal((await open(new URL('salaries.csv', page.url))).statusCode, 404)
    },
  )

  await t.test(
    'nobody else gets it, not even with the address from the tab of a reader',
    async (t) => {
      const page = await untilStatus(200)
      for (const address of [url, page.url.pathname]) {
        t.equal((await visit(administrator.at(second.address), address)).status, 404)
        t.equal(
          (await visit({ address: second.address, cookie: '' }, address)).url.pathname,
          '/sign-in',
        )
      }
      t.equal((await open(`${first.address}${url}sales.html`)).statusCode, 404)
      const other = await publish(owner, { path: join(folder, 'salaries.csv'), readers: [group] })
      t.equal(
        (await open(new URL('salaries.csv', page.url.href.replace(id, other.id)))).statusCode,
        404,
      )
    },
  )

  await t.test('a new version keeps address and readers, and there is a way back', async (t) => {
    t.match(await publish(owner, { path }), { id, current: { number: 2 } })
    await until(async () => (await untilStatus(200)).body.endsWith('February'))
    await rm(path)
    t.equal((await owner.request('PUT', `${api}/current`, { number: 1 })).status, 200)
    await until(async () => (await untilStatus(200)).body.endsWith('January'))
  })

  await t.test('another file of the same name replaces nothing', async (t) => {
    await write({ 'private/sales.html': 'private' })
    await t.rejects(
      publish(owner, { path: join(folder, 'private/sales.html') }),
      /PUBLICATION_EXISTS/,
    )
  })

  await t.test('a site has neither hidden files nor what a link leads to', async (t) => {
    await write({
      'site/index.html': 'home',
      'site/part/index.html': 'part',
      'site/.env': 'secret',
    })
    await symlink('../salaries.csv', join(folder, 'site/link.csv'))
    const site = await publish(owner, { path: join(folder, 'site') })
    t.match((await visit(owner, `${site.url}part`)).body, />part$/)
    for (const name of ['.env', 'link.csv'])
      t.equal((await visit(owner, site.url + name)).status, 404)
    await t.rejects(publish(member, { path: '/etc/shadow', command: 'true' }), /FILE_CLOSED/)
  })

  await t.test('a notebook has its code only on request, and can then be copied', async (t) => {
    const fields = { path: join(folder, 'study.ipynb'), readers: [accounts.member.name] }
    const study = await publish(owner, fields)
    const copy = () =>
      member.request<{ folder: string }>('POST', `/api/v1/publications/${study.id}/copy`, {})
    const { body } = await visit(member, `${study.url}study.ipynb`)
    t.match(body, 'the result')
    t.notMatch(body, 'hunter2')
    t.equal((await copy()).status, 400)
    await publish(owner, { ...fields, showsCode: true })
    t.equal(await readFile(join((await copy()).body.folder, 'study.ipynb'), 'utf8'), NOTEBOOK)
  })

  await t.test('old versions make room, and a copy beyond the limit changes nothing', async (t) => {
    const large = { path: join(folder, 'large.csv'), readers: ['*'] }
    const content = randomBytes(12 * 2 ** 20).toString('hex')
    await write({ 'large.csv': content })
    await publish(owner, large)
    const { url } = await publish(owner, large)
    await write({ 'large.csv': content + content })
    await t.rejects(publish(owner, large), /LIMIT_REACHED/)
    t.ok((await untilStatus(200, undefined, `${url}large.csv`)).body === content)
    const part = await open(`${second.address}${url}large.csv`, {
      cookie: member.cookie,
      range: 'bytes=5000000-5000009',
    })
    t.equal(await text(part), content.slice(5_000_000, 5_000_010))
  })

  await t.test(
    'a job is published with its arguments, text and output, but without its variables',
    async (t) => {
      await write({ 'fit.sh': 'echo "fitted <b>$1"' })
      const request = {
        script: join(folder, 'fit.sh'),
        args: ['seed-42'],
        environment: { KEY: 'hunter2' },
      }
      const { body: job } = await owner.request<{ id: string }>('POST', '/api/v1/jobs', request)
      const record = await until(() =>
        publish(owner, { readers: [group] }, `/jobs/${job.id}/publish`).catch((error) =>
          /JOB_STATE/.test(error.message) ? undefined : Promise.reject(error),
        ),
      )
      const { body } = await visit(member, record.url)
      t.match(body, 'fitted &#60;b&#62;seed-42')
      t.match((await visit(member, `${record.url}script.txt`)).body, 'fitted <b>$1')
      t.notMatch(body, 'hunter2')
    },
  )

  await t.test('an administrator sees all, and closes one', async (t) => {
    const { body } = await administrator.request<PublicationListJson>(
      'GET',
      '/api/v1/publications?all=true',
    )
    t.match(
      body.items.find((each) => each.id === id),
      { mayOpen: false, managed: { visits: Number } },
    )
    await administrator.request('PUT', `${api}/closure`, { reason: 'Shows salaries' })
    t.match((await untilStatus(403)).body, 'Shows salaries')
    await administrator.request('DELETE', `${api}/closure`)
    await untilStatus(200)
  })

  await t.test('a removed reader loses the open page too', async (t) => {
    const page = await untilStatus(200)
    await owner.request('PATCH', api, { readers: [] })
    await untilStatus(404)
    t.equal((await open(new URL('plot%201.svg', page.url))).statusCode, 404)
  })

  await t.test(
    'a publication passes to a colleague, and outlives the erasure of its first owner',
    async (t) => {
      t.equal((await member.request('POST', `${api}/accept`, {})).status, 404)
      await owner.request('PUT', `${api}/offer`, { user: accounts.member.name })
      t.match((await member.request('POST', `${api}/accept`, {})).body, {
        owner: accounts.member.name,
        url,
      })
      await untilStatus(404, owner)
      const user = `/api/v1/users/${accounts.owner.name}`
      t.match(await administrator.request('PUT', `${user}/lock`, {}), { status: 200 })
      const [large] = await cluster.db.query<{ id: string }>(
        `select id from atelier.publications where name = 'large'`,
      )
      await untilStatus(403, undefined, `/p/${large?.id}/large.csv`)
      t.match(await administrator.request('DELETE', user), { status: 200 })
      await untilStatus(404, undefined, `/p/${large?.id}/large.csv`)
      t.match((await untilStatus(200)).body, /January$/)
      t.same(await cluster.db.query('select id from atelier.publications'), [{ id }])
    },
  )
})
