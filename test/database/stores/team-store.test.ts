import t from 'tap'
import { teamStore } from '../../../src/database/stores/teams/team-store.ts'
import { assignedIds } from '../../../src/database/stores/users/assignment-store.ts'
import { emptyReport, type TeamOrder } from '../../../src/launcher/service/team-folders.ts'
import { ReconcileTeams } from '../../../src/teams/reconcile-teams.ts'
import type { TeamDeps } from '../../../src/teams/team-parts.ts'
import { type Member, stateOf, type Team } from '../../../src/teams/team.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'

const database = await sharedDatabase(t)
const store = teamStore(database)
const member = (name: string, role: Member['role'] = 'owner') => ({
  name,
  id: 7,
  role,
  isAbsent: false,
})
const lab = async () => (await store.list('lab'))[0] as Team
const DONE = { ...emptyReport(), isDone: true }

t.test('a team keeps its last owner, also if two owners leave at once', async (t) => {
  t.teardown(() => store.remove('lab'))
  await store.insert('lab', [member('ann'), member('cat', 'editor')], false)
  t.notOk(await store.removeMember('lab', 'ann'))
  t.notOk(await store.setMember('lab', member('ann', 'editor')))
  t.ok(await store.removeMember('lab', 'cat'))
  for (let round = 0; round < 10; round++) {
    for (const name of ['ann', 'bob']) await store.setMember('lab', member(name))
    await Promise.all([
      store.removeMember('lab', 'ann'),
      store.setMember('lab', member('bob', 'reader')),
    ])
    t.equal((await lab()).members.filter(({ role }) => role === 'owner').length, 1)
  }
})

t.test('copies and an adoption are allowed only until their order has succeeded', async (t) => {
  t.teardown(() => store.remove('lab'))
  await store.insert('lab', [member('ann')], true)
  await store.requestRepair('lab', 7, true)
  await store.note(await lab(), { ...DONE, problem: 'EIO' })
  t.match(await lab(), { mayCopy: true, isAdopting: true })
  await store.note(await lab(), DONE)
  t.match(await lab(), { mayCopy: false, isAdopting: false })
  await store.requestRepair('lab', 7, false)
  t.match(await lab(), { mayCopy: false })
})

t.test('the task repairs a folder whose fingerprint differs from the stored one', async (t) => {
  t.teardown(() => store.remove('lab'))
  const seen: string[] = []
  let onDisk = ''
  const task = new ReconcileTeams({
    store,
    live: { config: { teams: { directory: '/teams' } } } as TeamDeps['live'],
    async *order({ operation }: TeamOrder) {
      if (operation === 'apply') seen.push((onDisk = 'applied'))
      yield { ...DONE, fingerprints: { lab: onDisk } }
    },
    identify: async (name) => ({ name, id: 7 }),
    assignedIds: async () => new Map(),
    groupsOf: async () => [],
    reconcile: () => undefined,
    audit: { record: ({ action }) => void seen.push(action) },
    log: silent,
  })
  const run = async () => {
    await task.run(new AbortController().signal)
    await until(async () => onDisk === 'applied' && stateOf(await lab()) === 'ready')
    return seen.splice(0).toSorted()
  }
  await store.insert('lab', [member('ann')], false)
  t.strictSame([await run(), await run()], [['applied'], []])
  onDisk = 'restored'
  t.strictSame(await run(), ['applied', 'team.repaired'])
})

t.test('a node suspends no member whose account or group it has yet to create', async (t) => {
  t.teardown(() => store.remove('lab'))
  await database.query(
    `insert into atelier.assignments (id, user_name, group_name) values (7, 'ann', null), (8, null, 'class'), (9, 'bob', null)`,
  )
  await store.insert(
    'lab',
    [member('ann'), { ...member('@class'), id: 8 }, member('bob'), member('cyd')],
    false,
  )
  await new ReconcileTeams({
    store,
    live: { config: { teams: { directory: '/teams' } } } as TeamDeps['live'],
    async *order() {
      yield DONE
    },
    identify: async () => undefined,
    assignedIds: () => assignedIds(database),
    groupsOf: async () => [],
    reconcile: () => undefined,
    audit: { record: () => undefined },
    log: silent,
  }).run(new AbortController().signal)
  await until(async () => stateOf(await lab()) === 'ready')
  const absent = (await lab()).members.filter(({ isAbsent }) => isAbsent)
  t.strictSame(absent.map(({ name }) => name).toSorted(), ['bob', 'cyd'])
})
