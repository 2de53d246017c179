import { setTimeout as delay } from 'node:timers/promises'
import { LAST_RELEASE } from '../fixtures/releases/releases.ts'
import { type CalmDeps, observeCalm, untilOrLate, untilUp } from './calm.ts'
import { DEFECTS, plantDefect } from './defects.ts'
import { Faults } from './faults.ts'
import type { Recorder } from './history.ts'
import { findLeftovers } from './leftovers.ts'
import { describeFault, planOf, SERVERS, type Storm, USERS } from './plan.ts'
import { check } from './rules/rules.ts'
import type { Run } from './sandbox.ts'
import { MAXIMUM_AGES, plainEquipment } from './site/plain-equipment.ts'
import { ADMINISTRATOR, startSite } from './site/site.ts'
import { Client } from './users/client.ts'
import { User } from './users/user.ts'

/** How long users work before the first fault, in ms. */
const WARM_UP_MS = 6000

/** Takes three nodes and simple users through a storm of faults in each minute. */
export async function runCluster(run: Run, program: string, recorder: Recorder): Promise<void> {
  const { seed, minutes, commit, root } = run
  recorder.add('run', { seed, commit, maximumAges: MAXIMUM_AGES })
  const defect = Object.entries(DEFECTS).find(([rule]) => rule === run.defect)?.[1]
  if (defect !== undefined) await plantDefect(program, defect)
  const release = defect === undefined ? LAST_RELEASE.program : undefined
  const site = await startSite({
    root,
    names: SERVERS,
    program,
    release,
    recorder,
    equip: ({ witness }) => plainEquipment(root, witness),
  })
  await untilUp(site)
  const administrator = new Client(ADMINISTRATOR, site.address, recorder)
  const users = USERS.map((name) => new User(new Client(name, site.address, recorder), site, seed))
  for (const client of [administrator, ...users.map((user) => user.client)]) {
    await client.signIn(site.secret)
  }
  const parts = { site, recorder, administrator, users }
  const watching = new AbortController()
  for (const user of users) void user.watch(watching.signal, users)
  const faults = new Faults(parts)
  const plan =
    defect === undefined
      ? planOf(seed, minutes)
      : Array.from({ length: minutes }, () => defect.storm)
  for (const [at, storm] of plan.entries()) {
    recorder.print(`storm ${at + 1} of ${plan.length}: ${storm.map(describeFault).join('; ')}`)
    await weather(parts, faults, storm)
    const findings = check(recorder.history)
    recorder.print(`calm, ${findings.length} findings so far`)
    if (defect && findings.some(({ text }) => defect.finding.test(text))) return
  }
  watching.abort()
  await windDown(parts)
}

/** Lets the users work through a storm, and observes the calm after it. */
async function weather(deps: CalmDeps, faults: Faults, storm: Storm): Promise<void> {
  const { users, administrator, site } = deps
  const working = new AbortController()
  const work = Promise.all(users.map((user) => user.work(working.signal)))
  await delay(WARM_UP_MS)
  await faults.cause(storm)
  working.abort()
  await observeCalm(deps, work)
  await Promise.all(users.map(({ jobs }) => jobs.readJobs('open')))
  // A fault may have prevented the end of a drain.
  for (const { name } of site.servers) {
    await administrator.change(
      { action: 'undrain', target: name },
      'POST',
      `/nodes/${name}/undrain`,
    )
  }
}

/** Removes all sessions, reads the end of all jobs, and records what is left over. */
async function windDown({ site, recorder, users }: CalmDeps): Promise<void> {
  recorder.print('removing all sessions and waiting for the jobs')
  await Promise.all(
    users.map(async ({ sessions, jobs }) => {
      await untilOrLate(recorder, async () => {
        const isKnown = await sessions.refresh()
        for (const session of sessions.all) await sessions.stop(session)
        return isKnown && sessions.all.length === 0
      })
      await untilOrLate(recorder, () => jobs.readJobs('open'))
      await untilOrLate(recorder, () => jobs.havePipelinesSettled())
      await jobs.readJobs('all')
    }),
  )
  let items: readonly string[] = []
  await untilOrLate(recorder, async () => (items = await findLeftovers(site)).length === 0)
  site.witness.look()
  recorder.add('leftovers', { items })
}
