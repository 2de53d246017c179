import t from 'tap'
import { AGENT_TAG, type Job } from '../../src/launcher/service/job.ts'
import { copyOfSession } from '../../src/sessions/take-back/session-copy.ts'
import { SessionOrphans } from '../../src/sessions/take-back/session-orphans.ts'
import type { Session } from '../../src/sessions/session.ts'
import { job, session } from '../fixtures/sessions/session.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'
import { strictly } from '../fixtures/strictly.ts'
import { ID, LIMITS, listed, LOCATION, NODE, reconcilerWith } from './reconciler.ts'

const UPDATED = Date.parse(job().lastUpdateTime)
const ACTIVE = { state: 'Active', jobId: 'job-1', location: LOCATION } as const
const STOPPED = { state: 'Stopped', desired: 'stopped' } as const
const SECOND_RUN = session({ epoch: 2, name: 'thesis', folder: '/data', startedAt: new Date(5000) })

function nodeWith(...state: Parameters<typeof reconcilerWith>) {
  const node = reconcilerWith(...state)
  const orphans = new SessionOrphans(node.parts)
  const run = async () => {
    await orphans.writeBack()
    await orphans.check(node.launcher.found)
  }
  return { ...node, run }
}

/** Returns a node whose Launcher has the second run of a session, with a copy of its row. */
function secondRun(rows: readonly Session[], changes: Partial<Job> = {}, cluster?: string) {
  const node = nodeWith(rows, [listed(changes, 2)], cluster)
  node.launcher.copies.set('job-1', copyOfSession({ ...SECOND_RUN, cluster: cluster ?? null }))
  return node
}

t.test('a running session without a row gets it back from its job', async (t) => {
  stoppedClock(t, UPDATED)
  for (const more of [{}, { clusterJobId: '77' }]) {
    const { sessionCache, launcher, logged, row, run } = secondRun([], more)
    await run()
    const { version, stateAt, lastUsedAt } = SECOND_RUN
    const taken = { ...SECOND_RUN, jobId: 'job-1', ...more }
    t.strictSame({ ...row(), version, stateAt, lastUsedAt }, taken)
    t.ok(Number(row()?.lastUsedAt) > UPDATED, 'it counts as just used')
    t.strictSame([sessionCache.get(ID), launcher.requests], [row(), []])
    const about = { session: ID, user: 'alice', epoch: 2, state: 'Starting', from: 'launcher' }
    t.strictSame(logged.warn, [about])
  }
})

t.test('a session that has run longer than the start timeout returns as Active', async (t) => {
  const pass = stoppedClock(t, UPDATED + LIMITS.startTimeout)
  const stateOf = async (node: ReturnType<typeof secondRun>) => {
    await node.run()
    return [node.row()?.state, node.row()?.location]
  }
  t.strictSame(await stateOf(secondRun([])), ['Starting', null])
  pass(1)
  t.strictSame(await stateOf(secondRun([])), ['Active', LOCATION])
  t.strictSame(await stateOf(secondRun([], { status: 'Pending' })), ['Starting', null])
  const withoutAddress = secondRun([])
  withoutAddress.jobs.location = async () => undefined
  t.strictSame(await stateOf(withoutAddress), ['Starting', null])
})

t.test('the row of an earlier run gets the newer run, and stays kept', async (t) => {
  const keepUntil = new Date(9000)
  const older = session({ ...STOPPED, keepUntil, version: 7 })
  const running = secondRun([older])
  await running.run()
  t.match(running.row(), strictly({ epoch: 2, desired: 'running', keepUntil, version: 1007 }))
  const ended = secondRun([older], { status: 'Finished' })
  await ended.run()
  t.match(ended.row(), { epoch: 2, ...STOPPED, reason: /failover or restore/ })
  t.match(ended.logged.warn, strictly([{ from: 'launcher' }]))
})

t.test(
  'a job without a valid copy keeps running, and administrators get one warning',
  async (t) => {
    for (const copy of [undefined, copyOfSession({ ...SECOND_RUN, cluster: 'other' })]) {
      const { jobs, launcher, logged, row, run, task } = secondRun([])
      const { copyOf } = jobs
      jobs.copyOf = async () => copy
      await run()
      await run()
      t.strictSame([row(), launcher.requests], [undefined, []])
      t.strictSame(logged.warn, [{ session: ID, user: 'alice', job: 'job-1' }])
      t.equal(await task.takeBack(), true, 'nothing waits for it')
      const { found } = launcher
      launcher.found = []
      await run()
      launcher.found = found
      jobs.copyOf = copyOf
      await run()
      t.ok(row(), 'a later job with the same id is checked anew')
    }
  },
)

t.test("only the reconciler of an external cluster takes back that cluster's jobs", async (t) => {
  for (const cluster of [undefined, 'hpc']) {
    const { row, run } = secondRun([], { tags: [AGENT_TAG] }, cluster)
    await run()
    t.equal(row()?.cluster, cluster)
  }
})

t.test('a node writes its own forgotten sessions from memory', async (t) => {
  const sessions = [session(ACTIVE), session({ ...ACTIVE, id: 'foreign', node: 'other' })]
  const { store, sessionCache, logged, run } = nodeWith(sessions, [listed()])
  store.rows.clear()
  for (const { id } of sessions) sessionCache.awaitTakeBack(id)
  await run()
  t.match([...store.rows.values()], strictly([{ id: ID, node: NODE, ...ACTIVE }]))
  t.match(logged.warn, strictly([{ session: ID, from: 'memory' }]))
  t.strictSame(sessionCache.forgotten(), sessions.slice(1))
})

t.test('a session that cannot be written keeps running, and is taken back later', async (t) => {
  const err = new Error('away')
  for (const [failure, warnings] of [
    [() => Promise.reject(err), [{ err, session: ID }]],
    [async () => undefined, []],
  ] as const) {
    const fromMemory = nodeWith([session(ACTIVE)], [listed()])
    fromMemory.store.rows.clear()
    fromMemory.sessionCache.awaitTakeBack(ID)
    for (const { store, launcher, logged, task } of [fromMemory, secondRun([])]) {
      const { takeBack } = store
      store.takeBack = failure
      t.equal(await task.takeBack(), false)
      t.strictSame([logged.warn, launcher.requests], [warnings, []])
      store.takeBack = takeBack
      t.equal(await task.takeBack(), true)
    }
  }
})

t.test('the job of a removed session is stopped, and killed after the timeout', async (t) => {
  const pass = stoppedClock(t)
  const { store, launcher, logged, row, run } = secondRun([])
  store.removed.set(ID, 2)
  for (const ms of [2 * LIMITS.stopTimeout, LIMITS.stopTimeout - 100, 200]) {
    pass(ms)
    await run()
  }
  t.strictSame(launcher.requests, ['stop job-1', 'stop job-1', 'kill job-1'])
  t.strictSame([row(), logged.warn], [undefined, [{ session: ID, job: 'job-1', epoch: 2 }]])
})

t.test('a newer job replaces only an older job of the same session and user', async (t) => {
  const requestsWith = async (newer: ReturnType<typeof listed>) => {
    const { launcher, run } = nodeWith([], [newer, listed()])
    await run()
    return launcher.requests
  }
  t.strictSame(await requestsWith(listed({ id: 'job-2' }, 2)), ['stop job-1'])
  t.strictSame(await requestsWith(listed({ id: 'job-2', user: 'mallory' }, 2)), [])
  t.strictSame(await requestsWith(listed({ id: 'job-2' }, 2, 'other')), [])
})

t.test('a second job of the same run is stopped if another node manages the session', async (t) => {
  for (const [node, requests] of [
    ['other', ['stop job-1']],
    [NODE, []],
  ] as const) {
    const { launcher, run } = nodeWith([session({ ...ACTIVE, jobId: 'x', node })], [listed()])
    await run()
    t.strictSame(launcher.requests, requests)
  }
})

t.test('a job stops on the word of the database, not of the cache', async (t) => {
  const { store, launcher, run } = nodeWith([session(STOPPED)], [listed()])
  store.rows.set(ID, session(ACTIVE))
  await run()
  t.strictSame(launcher.requests, [])
})

t.test('sessions that match their jobs cost no request to the database', async (t) => {
  const { store, run } = nodeWith([session(ACTIVE)], [listed()])
  const reads = t.capture(store, 'some', store.some)
  await run()
  t.equal(reads().length, 0)
})
