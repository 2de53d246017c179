import { deepStrictEqual } from 'node:assert/strict'
import t from 'tap'
import { accountCache } from '../../../src/auth/account-access.ts'
import type { RoleTables } from '../../../src/auth/roles/role-rules.ts'
import { Roles } from '../../../src/auth/roles/roles.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { loadConfig } from '../../../src/config/load.ts'
import { type Right, RIGHTS } from '../../../src/config/tables/roles-table.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { type Directory, useDirectory } from '../fixtures/directory.ts'

const NAMES = ['ann', 'bob', 'cyd'] as const
const GROUPS = ['staff', 'students', 'admins'] as const
const standard = loadConfig({
  settings: ['auth.method=pam', 'auth.admin_group=admins'],
  dataDirectory: '/nowhere',
})

/** The roles of a node that knows these names. Each is bound to the uid 2000. */
function siteOf(known: readonly string[]) {
  const live = { config: standard, onChange: () => () => undefined }
  const accounts = accountCache(live, silent)
  const all = known.map((name) => ({ name }) as User)
  const users = {
    all: () => all,
    get: (name: string) => all.find((user) => user.name === name),
    uidOf: () => 2000,
  }
  const configure = (roles: RoleTables) => (live.config = { ...standard, roles })
  return {
    roles: new Roles({ live, accounts, users, work: { list: async () => [] } }),
    accounts,
    configure,
  }
}

const role = fc.record({
  group: fc.constantFrom(...GROUPS),
  over: fc.subarray(['*', '@students', '@admins', 'cyd'], { minLength: 1, maxLength: 2 }),
  may: fc.subarray([...RIGHTS], { minLength: 1, maxLength: 3 }),
})
const step = fc.oneof(
  fc.record({ roles: fc.dictionary(fc.constantFrom('a', 'b'), role) }),
  fc.record({
    name: fc.constantFrom(...NAMES),
    groups: fc.subarray([...GROUPS]),
    // Another uid means that the name has passed to another account.
    uid: fc.constantFrom(2000, 2000, 2001),
  }),
)

t.test('a right lasts only while its role, its holder and its user fit together', async (t) => {
  const directory: Directory = {}
  useDirectory(t, directory)
  const isIn = (name: string, group: string) => directory[name]?.groups?.includes(group) === true
  const mayReach = (tables: RoleTables, holder: string, right: Right, name: string) =>
    !isIn(name, 'admins') &&
    Object.values(tables).some(({ group, over, may }) => {
      const isStudent = isIn(name, 'students') && directory[name]?.uid === 2000
      const rights = may.some((each) => /logs|stop|lock/.test(each)) ? [...may, 'view'] : may
      const names = ['*', name, ...(isStudent ? ['@students'] : [])]
      return isIn(holder, group) && rights.includes(right) && names.some((x) => over.includes(x))
    })
  const rule = fc.property(fc.array(step, { maxLength: 8, size: 'max' }), async (steps) => {
    for (const name of NAMES) directory[name] = { uid: 2000, groups: ['staff', 'students'] }
    const site = siteOf(NAMES)
    let tables: RoleTables = {}
    for (const each of steps) {
      if ('roles' in each) site.configure((tables = each.roles))
      else {
        directory[each.name] = each
        await site.accounts.lookUpNow(each.name)
      }
      const held = await site.roles.heldBy('ann')
      for (const right of RIGHTS) {
        const wanted = NAMES.filter((name) => mayReach(tables, 'ann', right, name))
        deepStrictEqual((await held.reachOf(right)?.names()) ?? [], wanted, right)
      }
    }
  })
  await fc.assert(rule, { numRuns: runs(200) })
})

t.test('a role over all users covers leavers, but neither root nor unknown names', async (t) => {
  useDirectory(t, { ann: { uid: 2000, groups: ['staff'] }, newcomer: { uid: 2000 } })
  const site = siteOf(['deleted', 'ada:former-1', ':root'])
  site.configure({ help: { group: 'staff', over: '*', may: ['lock'] } })
  const reach = (await site.roles.heldBy('ann')).reachOf('lock')
  t.strictSame(await reach?.names(), ['deleted', 'ada:former-1'])
  t.equal(await reach?.has('newcomer'), false)
})

t.test('a role covers no user whose groups the name service does not tell', async (t) => {
  const groupsOf = async (name: string) =>
    name === 'ann' ? ['staff'] : Promise.reject(new Error())
  useDirectory(t, { ann: { uid: 2000 }, bob: { uid: 2000 } }, { groupsOf })
  const site = siteOf(['bob'])
  site.configure({ help: { group: 'staff', over: '*', may: ['view'] } })
  const reach = (await site.roles.heldBy('ann')).reachOf('view')
  await t.rejects(async () => reach?.has('bob'), { code: 'NAME_SERVICE_UNAVAILABLE' })
})
