import t from 'tap'
import { compareIds, findObstacles } from '../../../src/auth/accounts/restored-ids.ts'
import type { Assignment } from '../../../src/launcher/service/accounts/assignment.ts'
import { describeObstacles } from '../../../src/supervisor/restore-obstacles.ts'

const retired = (id: number) => ({ id, name: null, isGroup: false, home: null, owner: null })
const group = (id: number, name: string) => ({ ...retired(id), name, isGroup: true })
const account = (id: number, name: string, owner: string | null = `subject:${name}`) => ({
  ...retired(id),
  name,
  owner,
})
const BACKUP = [group(1, 'lab'), account(2, 'ann'), retired(3)]

function obstaclesOf(later: Assignment, homeOwner = 2, ...busyUids: number[]) {
  const use = { homeOwners: new Map([['ann', homeOwner]]), busyUids: new Set(busyUids) }
  return findObstacles(compareIds(BACKUP, [later]), use)
}

const CASES: readonly (readonly [
  title: string,
  later: Assignment[],
  replaced: number[],
  retired: number[],
])[] = [
  ['an empty database changes nothing', [], [], [3]],
  ['newer accounts and groups stay', [...BACKUP, account(4, 'bob'), group(5, 'new')], [], [3]],
  ['the ids of the backup win', [group(4, 'lab'), account(5, 'ann')], [4, 5], [3, 4, 5]],
  ['a row and its copy count once', [group(4, 'lab'), group(4, 'lab')], [4], [3, 4]],
  ['a group and an account may share a name', [account(4, 'lab'), group(5, 'ann')], [], [3]],
  [
    'the next owner of a released name keeps the account',
    [retired(2), account(4, 'ann')],
    [],
    [3, 2],
  ],
  ['an outdated copy of a retired id is no conflict', [account(4, 'ann'), retired(4)], [], [3, 4]],
]

for (const [title, later, replaced, retiredIds] of CASES) {
  t.test(title, async (t) => {
    const ids = compareIds(BACKUP, later)
    t.strictSame(
      [ids.replaced.map((conflict) => conflict.later.id), ids.retired, ids.reused],
      [replaced, retiredIds, []],
    )
  })
}

t.test('a restore is refused only if removing the later account is not enough', async (t) => {
  const kinds = (...args: Parameters<typeof obstaclesOf>) =>
    obstaclesOf(...args).map(({ kind }) => kind)
  t.strictSame(kinds(account(4, 'ann')), [])
  t.strictSame(kinds(account(4, 'ann', null)), [], 'after a rebind')
  t.strictSame(kinds(account(4, 'bob'), 2, 4), [], 'the work of a newer user')
  t.strictSame(kinds(account(4, 'ann'), 4), ['owns-home'])
  t.strictSame(kinds(account(4, 'ann'), 2, 4), ['running-work'])
  t.strictSame(kinds(account(4, 'ann', 'subject:other')), ['other-person'])
  t.strictSame(kinds(group(2, 'lab')), ['reused-id'])
  t.strictSame(kinds(group(2, 'ann')), ['reused-id'], 'with the same name')
})

t.test('a refusal has the steps for each obstacle', async (t) => {
  const directories = { ledger: '/ledger', homes: '/homes', postgres: undefined }
  const steps = (...args: Parameters<typeof obstaclesOf>) =>
    describeObstacles(obstaclesOf(...args), directories)
  t.match(
    steps(account(4, 'ann', 'subject:other'), 4, 4),
    /of ann have not ended.*\n.*"atelier user release ann".*\n- \/homes\/ann belongs to the new uid 4, but ann has the uid 2/,
  )
  t.match(steps(group(2, 'lab')), /"groupdel lab && rm \/ledger\/2.json .* Drop the database/)
  t.match(
    describeObstacles(obstaclesOf(account(1, 'bob')), { ...directories, postgres: '/postgres' }),
    /"userdel bob && groupdel user-1 && .* Move \/homes\/bob away.* \/postgres away/,
  )
})
