import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { AuditEntry } from '../../../src/audit/audit-entry.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { endSession, sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { until } from '../../fixtures/until.ts'

t.test('uploads and downloads are in the audit log, and in the log of the node', async (t) => {
  const { user, atelier } = await sharedAtelier()
  const folder = await dataDirectory(t)
  await chmod(folder, 0o777)
  const name = 'a\n\u009b\u202e.txt'
  const path = join(folder, name)
  for (const [offset, body] of [
    ['0', 'ab'],
    ['2', 'c'],
  ] as const) {
    const query = new URLSearchParams({ folder, name, size: '3', offset })
    await (
      await user.fetch(`/api/v1/files/uploads/audited-1?${query.toString()}`, {
        method: 'PUT',
        body,
      })
    ).text()
  }
  await user.request(
    'GET',
    `/api/v1/files/content?${new URLSearchParams({ path: `${path}-missing` }).toString()}`,
  )
  await user.request('GET', `/api/v1/files/content?${new URLSearchParams({ path }).toString()}`)
  await user.request('GET', `/api/v1/files/archive?path=${folder}`)
  const entries = await auditEntries(user, { search: folder }, 3)
  t.match(
    entries,
    strictly([
      {
        action: 'file.uploaded',
        address: /127\.0\.0\.1/,
        actor: String,
        details: { path, bytes: 3 },
      },
      { action: 'file.downloaded', details: { path, bytes: 3 } },
      { action: 'file.downloaded', details: { path: folder, archive: true } },
    ]),
  )
  const log = await until(async () => {
    const text = await readFile(join(atelier.directory, 'log', 'node.log'), 'utf8')
    return entries.every(({ hash }) => text.includes(`"hash":"${hash}"`)) && text
  })
  const lines = String(log)
    .split('\n')
    .filter((line) => line.includes(folder) && line.includes('"audit"'))
  t.strictSame(
    lines.map((line) => (JSON.parse(line) as { audit: unknown }).audit),
    entries,
  )
  t.notMatch(lines.join(), /[\p{Cc}\p{Cf}]/u)

  const page = async (more = '') =>
    (
      await user.request<{ items: AuditEntry[]; next: string | null }>(
        'GET',
        `/api/v1/audit?search=${folder}&limit=2${more}`,
      )
    ).body
  const first = await page()
  t.strictSame(await page(`&cursor=${first.next}`), { items: entries.slice(0, 1), next: null })
})

t.test('each stored file of a shared upload is in the audit log', async (t) => {
  const { user } = await sharedAtelier()
  const folder = await dataDirectory(t)
  await chmod(folder, 0o777)
  await writeFile(join(folder, 'taken'), '')
  const files = ['a', 'taken', 'b'].map((name, size) => ({ name, size }))
  const body = `${JSON.stringify({ files })}\nxyz`
  await (
    await user.fetch(`/api/v1/files/uploads?folder=${folder}`, { method: 'POST', body })
  ).text()
  t.strictSame(
    (await auditEntries(user, { search: folder }, 2)).map(({ details }) => details),
    [
      { path: join(folder, 'a'), bytes: 0, means: 'browser' },
      { path: join(folder, 'b'), bytes: 2, means: 'browser' },
    ],
  )
})

t.test('sign-in links and actions of administrators are in the audit log', async (t) => {
  const { user } = await sharedAtelier()
  const [link] = await auditEntries(user, { action: 'sign-in.link-created' })
  t.equal(link?.user, (await user.request<{ user: string }>('GET', '/api/v1/me')).body.user)
  await user.request('POST', '/api/v1/sign-in', { token: 'never-created' })
  const refusals = await auditEntries(user, { action: 'sign-in.refused', search: 'link' })
  t.match(refusals.at(-1), { user: null, details: { method: 'link', reason: /link/ } })
  await user.request('DELETE', '/api/v1/notices/audited')
  t.match(
    await auditEntries(user, { action: 'admin', search: 'audited' }),
    strictly([{ details: { operation: 'deleteNotice', result: 'NOTICE_NOT_FOUND' } }]),
  )
})

t.test('a removed notice has its text in the audit log, and an export has an entry', async (t) => {
  const { user } = await sharedAtelier()
  const { body } = await user.request<{ id: string }>('POST', '/api/v1/notices', { text: 'Tea' })
  await user.request('DELETE', `/api/v1/notices/${body.id}`)
  const [removed] = await auditEntries(user, { action: 'notice.removed', search: body.id })
  t.equal(removed?.details['text'], 'Tea')
  for (const path of ['history?', 'usage?', 'history?user=*&'])
    await (await user.fetch(`/api/v1/${path}format=csv`)).text()
  const exports = await auditEntries(user, { action: 'admin.exported' }, 2)
  t.strictSame(
    exports.map(({ details }) => details['report']),
    ['usage', 'history'],
  )
})

/** Describes each entry by its action and origin. */
function origins(entries: readonly AuditEntry[]): readonly string[] {
  return entries.map(({ action, user, actor, address, details: { means, byToken } }) =>
    [action, actor === user ? 'owner' : actor, address, means, byToken]
      .flatMap((each) => each ?? [])
      .join(' '),
  )
}

t.test('sessions, jobs and tokens have an actor, an address and the means', async (t) => {
  const { user, atelier } = await sharedAtelier()
  const name = 'audited-origin'
  const {
    body: { id, token },
  } = await user.request<{ id: string; token: string }>('POST', '/api/v1/tokens', {
    name,
    scopes: ['jobs'],
    expiresInDays: 1,
  })
  const byToken = async (body: object) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const answer = await fetch(`${atelier.address}/api/v1/jobs`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    })
    await answer.text()
    return answer.status
  }
  const script = join(await dataDirectory(t), 'fit.sh')
  await writeFile(script, 'true', { mode: 0o755 })
  t.equal(await byToken({ name, script }), 201)
  t.strictSame(origins(await auditEntries(user, { action: 'job.submitted', search: name })), [
    `job.submitted owner 127.0.0.1 token ${id}`,
  ])

  await user.request('DELETE', `/api/v1/tokens/${id}`)
  t.strictSame([await byToken({}), await byToken({})], [401, 401])

  const session = await user.start('jupyterlab')
  t.teardown(() => endSession(user, session))
  for (const path of ['api/status', 'api/me']) await (await user.fetch(session.url + path)).text()
  t.strictSame(origins(await auditEntries(user, { action: 'session', search: session.id }, 2)), [
    'session.started owner 127.0.0.1 browser',
    'session.opened owner 127.0.0.1 browser',
  ])

  const [created] = await auditEntries(user, { action: 'token.created', search: id })
  const search = String(created?.details['fingerprint'])
  t.strictSame(
    origins(await auditEntries(user, { action: 'token', search }, 3)),
    [
      'token.created owner 127.0.0.1 browser',
      'token.revoked owner 127.0.0.1 browser',
      'token.refused owner 127.0.0.1',
    ],
    'the fingerprint connects a refused token with its owner',
  )
})

t.test('changes of schedules and their runs are in the audit log', async (t) => {
  const { user } = await sharedAtelier()
  const script = join(await dataDirectory(t), 'nightly.sh')
  await writeFile(script, 'true', { mode: 0o755 })
  const request = { script, environment: { KEY: 'hidden' } }
  const {
    body: { id },
  } = await user.request<{ id: string }>('POST', '/api/v1/schedules', {
    name: 'audited',
    cron: '0 3 1 1 *',
    timeZone: 'UTC',
    request,
  })
  await user.request('POST', `/api/v1/schedules/${id}/run`)
  await user.request('PATCH', `/api/v1/schedules/${id}`, { enabled: false })
  await user.request('DELETE', `/api/v1/schedules/${id}`)
  await auditEntries(user, { action: 'schedule.removed', search: id })
  const entries = await auditEntries(user, { search: id }, 4)
  t.strictSame(
    origins(entries),
    ['schedule.created', 'job.submitted', 'schedule.changed', 'schedule.removed'].map(
      (action) => `${action} owner 127.0.0.1 browser`,
    ),
  )
  t.match(entries[2]?.details, strictly({ script, enabled: false, fields: ['enabled'] }))
  t.notMatch(JSON.stringify(entries), 'hidden')
})

t.test('copies, moves and final deletions are in the audit log, if they worked', async (t) => {
  const { user } = await sharedAtelier()
  const top = await dataDirectory(t)
  await chmod(top, 0o777)
  const files = (operation: string, body: object) =>
    user.request('POST', `/api/v1/files/${operation}`, body)
  for (const name of ['a', 'b']) await files('folders', { folder: top, name })
  await files('copy', { paths: [`${top}/a`, `${top}/missing`], folder: `${top}/b` })
  await files('rename', { path: `${top}/a`, name: 'c' })
  await files('move', { paths: [`${top}/missing`], folder: `${top}/b` })
  await files('move', { paths: [`${top}/c`], folder: `${top}/b` })
  await files('remove', { paths: [`${top}/b`], forGood: true })
  const entries = await auditEntries(user, { search: top }, 4)
  t.strictSame(
    entries.map(({ action, details: { paths, to } }) =>
      [action, paths, to].join(' ').replaceAll(`${top}/`, '').trim(),
    ),
    ['file.copied a b', 'file.moved a c', 'file.moved c b', 'file.deleted b'],
  )
})
