import { setTimeout as delay } from 'node:timers/promises'
import { untilUp } from '../calm.ts'
import { plantDefect } from '../defects.ts'
import { Faults } from '../faults.ts'
import type { Recorder } from '../history.ts'
import { describeFault } from '../plan.ts'
import { Random } from '../random.ts'
import { check } from '../rules/rules.ts'
import type { Run } from '../sandbox.ts'
import { OF_ADMINISTRATOR, OF_PEOPLE } from './actions/actions.ts'
import { closeLab } from './close-lab.ts'
import { LAB_DEFECTS } from './defects.ts'
import { inspectFiles } from './inspect-files.ts'
import { COMMAND } from './jobs.ts'
import { openLab } from './lab-site.ts'
import type { Action, Lab } from './lab.ts'
import { untilTeamsReady } from './people.ts'
import { PATIENCE_MS, type Person } from './person.ts'
import { labPlanOf } from './plan.ts'
import { searchProcesses, searchStored } from './search-marks.ts'

/** For how long people begin new actions in each round, in ms. An inspection follows when all have ended. */
const ROUND_MS = 55_000
const SEARCH_EVERY_MS = 1000

/** A place in the lab, which a newcomer may take over. */
interface Seat {
  readonly person: () => Person | undefined
  readonly actions: Readonly<Record<string, Action>>
  readonly random: Random
  readonly longestPauseMs: number
}

/** Lets four people and an administrator work, and inspects the site after each minute. */
export async function runLab(run: Run, program: string, recorder: Recorder): Promise<void> {
  const { seed, minutes, commit, release, defect } = run
  recorder.add('run', { seed, commit: release ?? commit, maximumAges: {}, isLab: true })
  recorder.add('value', { key: COMMAND, value: 'fixed', began: 0, isCertain: true })
  for (const [rule, each] of Object.entries(LAB_DEFECTS)) {
    if (defect === rule || defect === 'all') await plantDefect(program, each)
  }
  const lab = await openLab(run, program, recorder)
  const { site, administrator, people } = lab
  const seats: readonly Seat[] = [
    ...people.map((_, at) => ({
      person: () => people[at],
      actions: OF_PEOPLE,
      random: new Random(seed, `seat ${at}`),
      longestPauseMs: 4000,
    })),
    {
      person: () => administrator,
      actions: OF_ADMINISTRATOR,
      random: new Random(seed, 'administrator'),
      longestPauseMs: 12_000,
    },
  ]
  setInterval(() => searchProcesses(lab), SEARCH_EVERY_MS)
  const faults = new Faults({ site, recorder, administrator: administrator.client })
  for (const [at, storm] of labPlanOf(seed, minutes).entries()) {
    recorder.print(
      `minute ${at + 1} of ${minutes}: ${storm.map(describeFault).join('; ') || 'no fault'}`,
    )
    const end = recorder.now() + ROUND_MS
    await Promise.all([faults.cause(storm), ...seats.map((seat) => work(lab, seat, end))])
    await inspect(lab)
    recorder.print(`inspected, ${check(recorder.history).length} findings so far`)
  }
  recorder.print('waiting for the programs and removing all sessions')
  await closeLab(lab)
  await inspect(lab)
}

async function inspect(lab: Lab): Promise<void> {
  await untilUp(lab.site)
  await untilTeamsReady(lab)
  await inspectFiles(lab)
  await searchStored(lab)
}

async function work(lab: Lab, seat: Seat, end: number): Promise<void> {
  const deck = Object.entries(seat.actions).flatMap((entry) =>
    Array.from({ length: entry[1].weight }, () => entry),
  )
  while (lab.recorder.now() < end) {
    const [name, action] = seat.random.pick(deck)
    // The action has its own choices, so that the seed gives the same order of actions whatever they find.
    const random = new Random(seat.random.between(0, 2 ** 30), name)
    const person = seat.person()
    // The person may have been erased while waiting for the turn.
    const hasActed = await person?.inTurn(
      async () => seat.person() === person && act({ lab, person, random }, name, action),
    )
    if (hasActed) await delay(random.between(0, seat.longestPauseMs))
  }
}

/** Runs and records an action. Returns false if it had nothing to do. */
async function act(
  turn: { lab: Lab; person: Person; random: Random },
  name: string,
  action: Action,
): Promise<boolean> {
  const { recorder } = turn.lab
  const began = recorder.now()
  let subject = ''
  const error = await Promise.race([
    action.run({ ...turn, about: (text) => (subject = text) }).then(
      () => undefined,
      (thrown: unknown) => String(thrown instanceof TypeError ? thrown.stack : thrown),
    ),
    delay(2 * PATIENCE_MS, 'it did not end', { ref: false }),
  ])
  if (subject === '' && error === undefined) return false
  recorder.add('action', { person: turn.person.id, name, began, subject, ...(error && { error }) })
  return true
}
