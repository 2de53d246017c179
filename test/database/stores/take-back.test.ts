import t from 'tap'
import { PostgresCheckStore } from '../../../src/database/stores/jobs/check-store.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import { copyOfJob } from '../../../src/jobs/take-back/job-copy.ts'
import { TakeBackGate } from '../../../src/jobs/take-back/take-back-jobs.ts'
import type { Session } from '../../../src/sessions/session.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newJob, workbenchJob } from '../../fixtures/jobs/job.ts'
import { session } from '../../fixtures/sessions/session.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { strictly } from '../../fixtures/strictly.ts'

const database = await sharedDatabase(t)
const sessions = new PostgresSessionStore({ database })
const jobs = new PostgresJobStore({ database })
await database.query(
  `insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, draining, lost_at)
   select name, name, name, '', '', now(), name = 'n1', case when name = 'lost' then now() end
   from unnest(array['n1', 'n2', 'lost']) as name`,
)
const active = (changes: Partial<Session>) => session({ node: 'n1', state: 'Active', ...changes })
const found = { nodes: ['n1'], jobId: 'L1', submittedAt: new Date(1000) }

t.test('writes a missing session as it was, even on a draining node', async (t) => {
  const known = active({
    id: 'whole',
    name: 'thesis',
    epoch: 3,
    limits: { cpus: 2, memoryBytes: 1024, processes: null, openFiles: null, nice: null },
    location: { kind: 'socket', path: '/run/x' },
    sharedApps: [{ port: 8000, epoch: 3, users: ['bob'] }],
    programs: null,
    startedAt: new Date(5000),
  })
  const written = await sessions.takeBack(known)
  t.strictSame({ ...written, version: known.version, lastUsedAt: known.lastUsedAt }, known)
  t.ok(Number(written?.version) > known.version)
})

t.test('changes a row only towards a newer run or its end', async (t) => {
  const id = 'older'
  await sessions.takeBack(active({ id }))
  t.equal(await sessions.takeBack(active({ id, name: 'other' })), undefined)
  t.equal(await sessions.takeBack(active({ id, epoch: 2, user: 'mallory' })), undefined)
  const startedAt = new Date(7000)
  const restarted = await sessions.takeBack(active({ id, epoch: 2, node: 'n2', startedAt }))
  t.strictSame([restarted?.epoch, restarted?.node, restarted?.startedAt], [2, 'n2', startedAt])
  t.equal(await sessions.takeBack(active({ id, desired: 'stopped' })), undefined)
  t.ok(await sessions.takeBack(active({ id, epoch: 2, desired: 'stopped' })))
  t.equal(await sessions.takeBack(active({ id, epoch: 2 })), undefined)
  for (const ending of [{ desired: 'killed' }, { state: 'Failed' }] as const) {
    const id = Object.values(ending).join()
    await sessions.takeBack(active({ id }))
    t.match(await sessions.takeBack(active({ id, ...ending })), ending)
    t.equal(await sessions.takeBack(active({ id })), undefined, `${id} stays so`)
  }
})

t.test(
  'a removed session stays removed, and a deleted row of a running one does not',
  async (t) => {
    for (const state of ['Stopped', 'Active'] as const) {
      const row = await sessions.takeBack(active({ id: state, epoch: 2, state }))
      await sessions.remove(state, row?.version ?? 0)
    }
    t.strictSame(await sessions.removals(['Stopped', 'Active']), new Map([['Stopped', 2]]))
    t.equal(await sessions.takeBack(active({ id: 'Stopped', epoch: 2 })), undefined)
    t.ok(await sessions.takeBack(active({ id: 'Active', epoch: 2 })))
  },
)

t.test('a row skips a lost version, unless it is already newer', async (t) => {
  const row = await sessions.takeBack(active({ id: 'skips' }))
  const version = row?.version ?? 0
  await sessions.skipVersion('skips', version - 1)
  t.strictSame(await sessions.some(['skips']), [row])
  await sessions.skipVersion('skips', version)
  t.strictSame(await sessions.some(['skips']), [{ ...row, version: version + 1000 }])
})

t.test('writes nothing for a node that is lost or not registered', async (t) => {
  for (const node of ['lost', 'unknown']) {
    t.equal(await sessions.takeBack(active({ id: node, node })), undefined)
    const copy = copyOfJob(workbenchJob({ id: node }))
    t.equal(await jobs.takeBack(copy, { ...found, nodes: [node] }), undefined)
  }
})

t.test('writes a missing job with its tick and its key', async (t) => {
  const once = { key: 'k', fingerprint: 'f' }
  const known = workbenchJob({
    id: 'a',
    schedule: 's',
    tick: new Date(0),
    args: ['x'],
    once,
    createdAt: new Date(),
  })
  const written = await jobs.takeBack(copyOfJob(known), { ...found, nodes: ['lost', 'n2', 'n1'] })
  const { submittedAt, jobId } = found
  t.strictSame(
    { ...written, version: 1, stateAt: known.stateAt },
    { ...known, node: 'n2', submittedAt, jobId },
  )
  t.equal((await jobs.submittedWith(known.user, 'k'))?.job.id, 'a')
  const second = await jobs.takeBack(copyOfJob({ ...known, id: 'b' }), found)
  t.strictSame([second?.id, second?.tick, second?.once], ['b', null, undefined], 'unless taken')
})

t.test('marks a waiting job as submitted, once', async (t) => {
  const copy = copyOfJob({ ...(await jobs.insert(newJob({ id: 'waits', node: 'n2' }))), epoch: 2 })
  const { submittedAt, jobId } = found
  t.match(await jobs.takeBack(copy, found), strictly({ node: 'n1', epoch: 2, jobId, submittedAt }))
  t.equal(await jobs.takeBack(copy, { ...found, jobId: 'L2' }), undefined)
})

t.test('leaves the row of a job that has ended, or that belongs to another user', async (t) => {
  for (const state of ['Canceled', 'Killed'] as const) {
    const row = await jobs.insert(newJob({ id: state, node: 'n2' }))
    await jobs.update(row.id, row.version, { state, endedAt: new Date() })
    t.equal(await jobs.takeBack(copyOfJob(row), found), undefined, state)
  }
  const row = await jobs.insert(newJob({ id: 'foreign', node: 'n2' }))
  t.equal(await jobs.takeBack(copyOfJob({ ...row, user: 'mallory' }), found), undefined)
})

t.test('a job that its owner has killed stays killed when it is taken back', async (t) => {
  const row = await jobs.insert(newJob({ id: 'unwanted', node: 'n2' }))
  await jobs.update(row.id, row.version, { desired: 'killed' })
  t.match(await jobs.takeBack(copyOfJob(row), found), { desired: 'killed', jobId: 'L1' })
})

t.test('jobs wait for the nodes that have checked only an earlier incarnation', async (t) => {
  const checks = new PostgresCheckStore({ database })
  const gate = new TakeBackGate({ checks, log: silent })
  t.equal(await gate.isOpen(), true, 'not for nodes of a release that never checks')
  for (const node of ['n1', 'lost']) await checks.markChecked(node, 'before the failover')
  t.equal(await gate.isOpen(), false)
  await checks.markChecked('n1', (await checks.unchecked('n1')) ?? '')
  t.equal(await checks.unchecked('n1'), undefined)
  t.strictSame(await checks.checked(), ['n1'])
  t.equal(await gate.isOpen(), true, 'and not for lost nodes')
  t.strictSame(await gate.behind(), ['lost'])
})
