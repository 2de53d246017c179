import { readFileSync } from 'node:fs'
import t from 'tap'
import { proxiedUser } from '../../../src/auth/clients.ts'
import { parseIdentity } from '../../../src/auth/openid/identity.ts'
import { readNameList } from '../../../src/auth/users/name-list.ts'
import { type User, userFor } from '../../../src/auth/users/user.ts'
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
  await fc.assert(fc.property(text, (sent) => LINUX_NAME.test(linuxName(sent))))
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
  const { names } = readNameList(
    Buffer.from(sent.join('\n')),
    ['obrien', ...sent.map(linuxName)].map((name) => ({ name })),
  )
  t.strictSame([...names], sent.map(linuxName))
})

t.test(
  'a person keeps the account if the provider changes the letter case of the name',
  async (t) => {
    for (const earlier of ['Anna.Berg@Uni.example.com', 'ABerg']) {
      const user = { name: linuxName(earlier), alias: null, lock: null } as User
      t.strictSame(userFor(linuxName(earlier.toLowerCase()), [user]), { name: user.name })
      t.match(userFor(linuxName('anna.lind@uni.example.com'), [user]), { refusal: /now calls you/ })
    }
  },
)

t.test('the name of a person is kept, unless it could change the text around it', async (t) => {
  const rules = { user: 'sub', domains: [], groups: [], trustsPlainNames: false }
  const nameIn = (claims: object) => parseIdentity({ sub: 'li', ...claims }, rules).realName
  t.equal(nameIn({ name: '李 Wei', given_name: 'Li' }), '李 Wei')
  t.equal(nameIn({ given_name: 'Li', family_name: 'Wei' }), 'Li Wei')
  for (const name of ['a\nb', 'a\u202Eb', 'a'.repeat(201), 7, ' '])
    t.equal(nameIn({ name }), undefined)
})
