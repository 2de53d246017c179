import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { echoOf, placeEchoApp } from '../../fixtures/sessions/apps.ts'
import { until } from '../../fixtures/until.ts'

type Refusal = { error: { code: string; message: string } }

t.test('an app of the site is a session', async (t) => {
  const { user, configure } = await configurableAtelier()
  const folder = await dataDirectory(t)
  const echo = await placeEchoApp(folder)
  const notes = {
    title: 'Notes',
    command: `${echo} \\\r\n $ATELIER_PORT\r\n`,
    variables: ['THEME=a=$b'],
    fields: [{ name: 'topic', type: 'text' }],
  }
  const kept = {
    command: `${echo} "$ATELIER_SOCKET" $ATELIER_BASE_PATH`,
    keep_path: true,
    secret_header: 'Authorization: Bearer',
    ready_path: '/health',
  }
  await configure(stringify({ apps: { notes, kept } }))
  t.teardown(() => configure(''))
  const topic = `"'; touch ${folder}/ran; $(touch ${folder}/ran) ü`
  const [one, two] = await Promise.all([
    user.start('notes', 'Active', { folder, fields: { topic } }),
    user.start('kept'),
  ])
  const first = await echoOf(user, `${one.url}a?b`)

  await t.test('gets requests without its path, and values only as variables', async (t) => {
    t.match(one, { ide: 'notes', app: { title: 'Notes', fields: { topic } } })
    t.strictSame(
      [first.url, first.folder, first.headers['authorization']],
      ['/a?b', folder, undefined],
    )
    const { THEME, ATELIER_FIELD_TOPIC, ATELIER_ORIGIN, ATELIER_FOLDER } = first.variables
    t.strictSame(
      [THEME, ATELIER_FIELD_TOPIC, ATELIER_ORIGIN, ATELIER_FOLDER],
      ['a=$b', topic, user.address, folder],
    )
    t.notOk(existsSync(join(folder, 'ran')))
    t.notOk(Object.values(first.variables).includes(first.secret))
  })

  await t.test('keeps its path and gets its secret if it asks for them', async (t) => {
    const { url, headers, secret } = await echoOf(user, `${two.url}a`)
    t.strictSame(
      [url, headers['authorization'], headers['x-forwarded-prefix']],
      [`${two.url}a`, `Bearer ${secret}`, undefined],
    )
    t.not(secret, first.secret)
  })

  await t.test('needs the limits of its user to allow it', async (t) => {
    await configure(stringify({ apps: { notes, kept }, limits: { '*': { ides: ['kept'] } } }))
    const { body } = await user.request<Refusal>('POST', '/api/v1/sessions', { ide: 'notes' })
    t.match(body.error, { code: 'IDE_NOT_ALLOWED', message: /You can start: kept\./ })
  })

  await t.test('outlives a change and the removal of its table', async (t) => {
    await configure(stringify({ apps: { kept: { command: `${echo} "$ATELIER_SOCKET"` } } }))
    t.equal((await echoOf(user, one.url)).pid, first.pid)
    t.equal((await echoOf(user, two.url)).url, two.url)
    const { body } = await user.request<Refusal>('POST', '/api/v1/sessions', { ide: 'notes' })
    t.match(body.error.message, /^ide: must be one of .*"rstudio", "ssh", "kept"\.$/)
  })

  await t.test('starts again with the present table', async (t) => {
    for (const { url } of [one, two]) await user.fetch(`${url}exit`)
    for (const { id } of [one, two]) await user.untilState(id, 'Stopped')
    const restart = (id: string) => user.request<Refusal>('POST', `/api/v1/sessions/${id}/restart`)
    t.equal(
      (await restart(one.id)).body.error.message,
      'An administrator has removed the app Notes.',
    )
    await restart(two.id)
    await user.untilState(two.id, 'Active')
    t.equal((await echoOf(user, two.url)).url, '/')
    await user.request('DELETE', `/api/v1/sessions/${two.id}`)
    await user.untilState(two.id, 'Stopped')
  })

  await t.test('has its name in the history and the audit log', async (t) => {
    const { body } = await user.request<{ items: unknown[] }>('GET', '/api/v1/history?ide=notes')
    t.equal(body.items.length, 1)
    const entries = await auditEntries(user, { action: 'session.started', q: one.id })
    t.equal(entries.find(({ details }) => details['session'] === one.id)?.details['ide'], 'notes')
  })
  for (const { id } of [one, two]) await user.request('DELETE', `/api/v1/sessions/${id}`)
})

t.test('a user accepts the terms of use once for each version', async (t) => {
  const { user, configure } = await configurableAtelier()
  t.teardown(() => configure(''))
  const newToken = () =>
    user.request<Refusal & { token: string }>('POST', '/api/v1/tokens', {
      name: 'terms',
      scopes: ['read', 'sessions'],
      expiresInDays: 1,
    })
  const accept = async (version: string) =>
    (await user.request('POST', '/api/v1/site/terms/accept', { version })).status
  const { token } = (await newToken()).body
  const byToken = async (path: string, body: object) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const response = await fetch(`${user.address}/api/v1${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    })
    return ((await response.json()) as Refusal).error.code
  }

  await configure(stringify({ site: { terms: 'Be kind.' } }))
  for (const path of [
    'sessions',
    'sessions/any/restart',
    'jobs',
    'jobs/any/run-again',
    'schedules',
    'schedules/any/run',
    'tokens',
  ]) {
    t.equal(
      (await user.request<Refusal>('POST', `/api/v1/${path}`, {})).body.error.code,
      'TERMS_NOT_ACCEPTED',
      path,
    )
  }
  t.equal(await byToken('/sessions', {}), 'BAD_REQUEST', 'a token keeps working')
  t.equal(await byToken('/site/terms/accept', { version: '1' }), 'TERMS_NOT_ACCEPTED')
  t.strictSame([await accept('0'), await accept('1'), await accept('1')], [409, 204, 204])
  t.equal((await newToken()).status, 201)

  await configure(stringify({ site: { terms: 'Be kind.', terms_version: '2' } }))
  t.equal((await newToken()).status, 403)
  await accept('2')
  const versions = async () =>
    (await auditEntries(user, { action: 'user.terms-accepted' })).map(
      ({ details }) => details['version'],
    )
  await until(async () => (await versions()).includes('2'))
  t.strictSame(await versions(), ['1', '2'])
})

t.test("visitors get the site's name and logo, which cannot run scripts", async (t) => {
  const { user, configure } = await configurableAtelier()
  t.teardown(() => configure(''))
  const logo = join(await dataDirectory(t), 'logo.svg')
  writeFileSync(logo, '<svg/>')
  const site = {
    name: 'Physics',
    logo_file: logo,
    colour: '#00693e',
    help_url: 'mailto:it@example.org',
    sign_in_text: 'Hello',
  }
  await configure(stringify({ site, apps: { notes: { command: 'true', icon: logo } } }))
  t.strictSame(await (await fetch(`${user.address}/api/v1/site`)).json(), {
    name: 'Physics',
    logoUrl: '/api/v1/site/logo',
    colour: '#00693e',
    helpUrl: 'mailto:it@example.org',
    signInText: 'Hello',
    hasTerms: false,
  })
  const response = await fetch(`${user.address}/api/v1/site/logo`)
  t.strictSame(
    [response.headers.get('content-type'), await response.text()],
    ['image/svg+xml', '<svg/>'],
  )
  t.match(response.headers.get('content-security-policy'), /^sandbox;/)
  t.equal((await user.request('GET', '/api/v1/apps/notes/icon')).body, '<svg/>')
})
