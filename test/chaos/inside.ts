// The process of a run, inside the namespaces of sandbox.sh. Its argument is a `Run` as JSON.
import { mkdir } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { copyProgram } from '../../src/supervisor/program-copy.ts'
import { ensureAccount } from '../../src/system/accounts/accounts.ts'
import { BUILT_PROGRAM } from '../fixtures/cluster.ts'
import { RELEASES } from '../fixtures/releases/releases.ts'
import { type CalmParts, observeCalm, untilOrLate, untilUp } from './calm.ts'
import { DEFECTS, plantDefect } from './defects.ts'
import { Faults } from './faults.ts'
import { Recorder } from './history.ts'
import { findLeftovers } from './leftovers.ts'
import { describeFault, planOf, type Storm, USERS } from './plan.ts'
import { check } from './rules/rules.ts'
import type { Run } from './sandbox.ts'
import { ADMINISTRATOR, MAXIMUM_AGES, startSite } from './site/site.ts'
import { recordLoad } from './site/witness.ts'
import { Client } from './users/client.ts'
import { User } from './users/user.ts'

/** How long users work before the first fault, in ms. */
const WARM_UP_MS = 6000

// The caller ends a run by closing this input, which also happens if the caller is killed.
process.stdin.on('end', () => process.exit(1)).resume()
process.prependListener('uncaughtException', giveUp).prependListener('unhandledRejection', giveUp)
await runChaos(JSON.parse(process.argv[2] ?? '') as Run).catch(giveUp)
process.exit(0)

function giveUp(error: unknown): never {
  process.stderr.write(`The run cannot continue: ${(error as Error).stack}\n`)
  process.exit(1)
}

async function runChaos({ seed, minutes, defect, commit, root, directory }: Run): Promise<void> {
  const recorder = new Recorder(directory)
  recorder.add('run', { seed, commit, maximumAges: MAXIMUM_AGES })
  await mkdir(root)
  await ensureAccount('atelier', 'service')
  // With a copy, the checkout can be built again during a run.
  const program = await copyProgram({ script: BUILT_PROGRAM, data: root, onCopy: () => undefined })
  if (defect !== undefined) await plantDefect(program, defect)
  const release = defect === undefined ? RELEASES.at(-1)?.program : undefined
  const site = await startSite({ root, program, release, recorder })
  const services = site.servers.flatMap(({ node, launcher }) => [node, launcher])
  recordLoad(recorder, () => [process.pid, ...services.flatMap(({ pid }) => pid ?? [])])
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
      : Array.from({ length: minutes }, () => DEFECTS[defect].storm)
  for (const [at, storm] of plan.entries()) {
    say(recorder, `storm ${at + 1} of ${plan.length}: ${storm.map(describeFault).join('; ')}`)
    await weather(parts, faults, storm)
    const findings = check(recorder.history)
    say(recorder, `calm, ${findings.length} findings so far`)
    if (defect && findings.some(({ text }) => DEFECTS[defect].finding.test(text))) return
  }
  watching.abort()
  await windDown(parts)
}

/** Lets the users work through a storm, and observes the calm after it. */
async function weather(parts: CalmParts, faults: Faults, storm: Storm): Promise<void> {
  const { users, administrator, site } = parts
  const working = new AbortController()
  const work = Promise.all(users.map((user) => user.work(working.signal)))
  await delay(WARM_UP_MS)
  await faults.cause(storm)
  working.abort()
  await observeCalm(parts, work)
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
async function windDown({ site, recorder, users }: CalmParts): Promise<void> {
  say(recorder, 'removing all sessions and waiting for the jobs')
  await Promise.all(
    users.map(async ({ sessions, jobs }) => {
      await untilOrLate(recorder, async () => {
        const isKnown = await sessions.refresh()
        for (const session of sessions.all) await sessions.stop(session)
        return isKnown && sessions.all.length === 0
      })
      await untilOrLate(recorder, () => jobs.readJobs('open'))
      await jobs.readJobs('all')
    }),
  )
  let items: readonly string[] = []
  await untilOrLate(recorder, async () => (items = await findLeftovers(site)).length === 0)
  site.witness.look()
  recorder.add('leftovers', { items })
}

function say(recorder: Recorder, line: string): void {
  process.stdout.write(`${(recorder.now() / 1000).toFixed(0).padStart(5)} s  ${line}\n`)
}
