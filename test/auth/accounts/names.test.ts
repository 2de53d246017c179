import { readFileSync } from 'node:fs'
import t from 'tap'
import { proxiedUser } from '../../../src/auth/clients.ts'
import { parseIdentity } from '../../../src/auth/openid/identity.ts'
import { readNameList } from '../../../src/auth/users/name-list.ts'
import { LINUX_NAME, linuxName } from '../../../src/system/accounts/linux-name.ts'
import { sectionOf } from '../../fixtures/clients/follow-page.ts'
import { fc } from '../../fixtures/properties.ts'

t.test('accounts have the names that the manual shows', async (t) => {
  const section = sectionOf(readFileSync('docs/administrators/accounts.md', 'utf8'), 'Names')
  const rows = [...section.matchAll(/^\| `(.+?)` +\| `(.+?)`/gm)]
  t.equal(rows.length, 5)
  for (const [, sent = '', account] of rows) t.equal(linuxName(sent), account)
})

t.test('every name gives a usable one, and similar names give different ones', async (t) => {
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.stringMatching(/^[\d.-]{0,40}$/, { size: 'max' }),
  )
  fc.assert(fc.property(text, (sent) => LINUX_NAME.test(linuxName(sent))))
  const long = 'a'.repeat(40)
  const similar = ['jorg', 'jörg', 'jørg', '李', '王', 'a@x.org', 'a@y.org', `${long}1`, `${long}2`]
  t.equal(new Set(similar.map(linuxName)).size, similar.length)
})

t.test('a provider may send any name only if Atelier derives the account', async (t) => {
  const rules = { user: 'name', domains: [], groups: [], trustsPlainNames: false }
  t.throws(() => parseIdentity({ name: '2026' }, rules), /cannot be the name/)
  t.equal(parseIdentity({ name: '2026' }, { ...rules, derivesNames: true }).user, '2026')
})

t.test('a proxy may send a name in UTF-8 or Latin-1', async (t) => {
  for (const value of ['voilà', Buffer.from('voilà').toString('latin1')]) {
    const rawHeaders = ['user', value, 'x-atelier-proxy-secret', 's']
    const found = proxiedUser({ rawHeaders }, '', {
      name: 'user',
      secret: 's',
      isTrusted: () => true,
    })
    t.strictSame(found, { kind: 'user', user: 'voilà' })
  }
})

t.test("a list of users may have the provider's names", async (t) => {
  const sent = ['20260101', "o'brien"]
  const { names } = readNameList(Buffer.from(sent.join('\n')), ['obrien', ...sent.map(linuxName)])
  t.strictSame([...names], sent.map(linuxName))
})
