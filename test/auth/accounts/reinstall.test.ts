import t, { type Test } from 'tap'
import { migrate } from '../../../src/database/migrate.ts'
import { teamStore } from '../../../src/database/stores/teams/team-store.ts'
import { assignmentStore } from '../../../src/database/stores/users/assignment-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { MemoryServer, RANGE } from '../fixtures/memory-server.ts'
import { BOSS, Site } from '../fixtures/site.ts'

const database = await sharedDatabase(t)
const person = (name: string) => ({ name, subject: `subject-${name}`, groups: ['lab'] })
const rows = () => assignmentStore(database).list()

async function emptyDatabase(): Promise<void> {
  await database.query('drop schema atelier cascade')
  await migrate({ database, log: silent })
}

/** Backs up a site with ann and bob in the group lab, and then starts a new server on an empty database. */
async function reinstalled(t: Test) {
  const old = new MemoryServer()
  const site = new Site(t, database)
  site.settings = [`accounts.uids="${RANGE.first}-${RANGE.last}"`, 'accounts.groups=["lab"]']
  const startOn = async (server: MemoryServer) => {
    site.server = server
    await site.restart()
    await site.node.assigned?.run(new AbortController().signal)
  }
  await emptyDatabase()
  await startOn(old)
  for (const name of ['ann', 'bob']) await site.signIn(person(name))
  await site.backUp()
  const before = await old.read()
  // These folders keep the new server from choosing an id of the backup by chance.
  const fresh = new MemoryServer(new Map([...before.groups.keys()].map((id) => [`${id}`, id])))
  await emptyDatabase()
  await startOn(fresh)
  return { site, old, fresh, before, startOn }
}

t.test('all nodes return to the ids of the backup', async (t) => {
  const { site, old, fresh, before, startOn } = await reinstalled(t)
  await site.signIn(person('ann'))
  const second = new MemoryServer(fresh.homes)
  // The old server stands for a node that was not reinstalled.
  for (const server of [second, old, fresh]) await startOn(server)
  fresh.homes.delete('ann')
  await site.restore()
  for (const server of [old, fresh, second, new MemoryServer()]) {
    await startOn(server)
    t.strictSame(await server.read(), before)
    t.strictSame(
      (await server.accounts.list()).flatMap(({ problem }) => problem ?? []),
      [],
    )
  }
  await t.resolves(site.signIn(person('ann')))
})

t.test("the ledger's new ids do not return if the database was emptied again", async (t) => {
  const { site, fresh, before, startOn } = await reinstalled(t)
  await emptyDatabase()
  await site.restore()
  await startOn(fresh)
  t.strictSame(await fresh.read(), before)
})

t.test('a user who is not in the backup keeps the new account', async (t) => {
  const { site, fresh, startOn } = await reinstalled(t)
  await site.signIn(person('cyd'))
  await site.restore()
  const other = new MemoryServer(fresh.homes)
  await startOn(other)
  t.equal(other.uidOf('cyd'), fresh.homes.get('cyd'))
})

t.test('team members added on the new server get the ids of the backup', async (t) => {
  const { site, fresh, startOn } = await reinstalled(t)
  const teams = teamStore(database)
  const members = async () =>
    (await rows())
      .map(({ assignment }) => assignment)
      .filter(({ name }) => name === 'lab' || name === 'ann')
      .map(({ id, isGroup }) => ({
        name: isGroup ? '@lab' : 'ann',
        id,
        role: 'owner' as const,
        isAbsent: false,
      }))
  await site.signIn(person('ann'))
  await teams.insert('materials', await members(), false)
  fresh.homes.delete('ann')
  await site.restore()
  await startOn(fresh)
  const [team] = await teams.list()
  t.strictSame(new Set(team?.members), new Set(await members()))
})

t.test('a refused restore changes nothing, and works after its steps', async (t) => {
  const { site, fresh, before, startOn } = await reinstalled(t)
  await site.signIn({ ...person('ann'), subject: 'a-namesake' })
  await site.sessionToken('ann')
  const stored = await rows()
  const { obstacles } = await site.restore().catch((error) => error)
  t.strictSame(
    obstacles.map(({ kind }: { kind: string }) => kind),
    ['running-work', 'other-person', 'owns-home'],
  )
  t.strictSame(await rows(), stored)
  await site.stopWork('ann')
  await site.node.userAdministration.releaseUser('ann', null, BOSS)
  fresh.homes.delete('ann')
  await site.restore()
  await startOn(fresh)
  t.strictSame(await fresh.read(), before)
})

t.test('a retired id removes no group that Atelier did not create', async (t) => {
  const server = new MemoryServer()
  const apply = (id: number, name: string | null) => {
    const assignment = { id, name, isGroup: name !== null, home: null, owner: null }
    return server.accounts.apply({ assignment, groups: [], createsHome: false })
  }
  server.groups.set(RANGE.last, { name: 'foreign', members: new Set() })
  const before = await server.read()
  await t.rejects(apply(RANGE.first, 'sudo'), /another group/)
  await apply(RANGE.first, null)
  await apply(RANGE.last, null)
  await t.rejects(apply(27, null), /outside accounts.uids/)
  t.strictSame(await server.read(), before)
})
