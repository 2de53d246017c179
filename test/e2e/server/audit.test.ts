import { chmod, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { AuditEntry } from '../../../src/audit/audit-entry.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'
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
  await user.ask(
    'GET',
    `/api/v1/files/content?${new URLSearchParams({ path: `${path}-missing` }).toString()}`,
  )
  await user.ask('GET', `/api/v1/files/content?${new URLSearchParams({ path }).toString()}`)
  await user.ask('GET', `/api/v1/files/archive?path=${folder}`)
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
      await user.ask<{ items: AuditEntry[]; next: string | null }>(
        'GET',
        `/api/v1/audit?search=${folder}&limit=2${more}`,
      )
    ).body
  const first = await page()
  t.strictSame(await page(`&cursor=${first.next}`), { items: entries.slice(0, 1), next: null })
})

t.test('sign-in links and actions of administrators are in the audit log', async (t) => {
  const { user } = await sharedAtelier()
  const [link] = await auditEntries(user, { action: 'sign-in.link-created' })
  t.equal(link?.user, (await user.ask<{ user: string }>('GET', '/api/v1/me')).body.user)
  await user.ask('POST', '/api/v1/sign-in', { token: 'never-created' })
  const refusals = await auditEntries(user, { action: 'sign-in.refused', search: 'link' })
  t.match(refusals.at(-1), { user: null, details: { method: 'link', reason: /link/ } })
  await user.ask('DELETE', '/api/v1/notices/audited')
  t.match(
    await auditEntries(user, { action: 'admin', search: 'audited' }),
    strictly([{ details: { operation: 'deleteNotice', result: 'NOTICE_NOT_FOUND' } }]),
  )
})
