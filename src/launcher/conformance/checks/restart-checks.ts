import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus } from '../../service/job.ts'
import type { Check, CheckDeps } from '../check.ts'
import type { Conversation } from '../conversation.ts'
import { Jobs, LONG } from '../jobs.ts'
import { type StreamDeps, wholeOutput } from '../streams.ts'
import { expect } from '../verdict.ts'

/** How long the plugin is stopped while a job of one second ends, in ms. */
const AWAY = 2_000

type Ending = 'hang up' | 'SIGTERM' | 'SIGKILL'

export const restartChecks: readonly Check[] = [
  {
    name: 'input-end',
    behaviour: 'exits when its input ends',
    says: 'Plugins must not keep running after their Launcher has exited.',
    async run({ bench }) {
      const plugin = await bench.bootstrapped(bench.newDirectoryName())
      plugin.hangUp()
      await plugin.untilEnded('the exit of the plugin after its input has ended')
    },
  },
  {
    name: 'terminate',
    behaviour: 'exits after SIGTERM',
    says: 'The Launcher sends a signal to its plugins when it stops.',
    async run({ bench }) {
      const plugin = await bench.bootstrapped(bench.newDirectoryName())
      plugin.signal('SIGTERM')
      await plugin.untilEnded('the exit of the plugin after SIGTERM')
    },
  },
  {
    name: 'restart',
    behaviour: 'still knows its jobs after a restart',
    says: 'A plugin must know all existing jobs before it responds to the bootstrap request. Jobs survive the plugin.',
    run: (deps) => endAndStartAgain(deps, 'hang up'),
  },
  {
    name: 'restart-terminated',
    behaviour: 'still knows its jobs after SIGTERM and a restart',
    says: 'Jobs survive the plugin.',
    run: (deps) => endAndStartAgain(deps, 'SIGTERM'),
  },
  {
    name: 'restart-killed',
    behaviour: 'still knows its jobs after SIGKILL and a restart',
    says: 'Jobs survive the plugin, even if it is killed.',
    run: (deps) => endAndStartAgain(deps, 'SIGKILL'),
  },
  {
    name: 'restart-output',
    behaviour: 'returns the output that a job wrote before and during a restart',
    says: 'Output survives the plugin.',
    async run({ bench }) {
      const place = bench.newDirectoryName()
      const first = await started(bench, place)
      const { id } = await first.jobs.begun('echo before; sleep 2; echo after')
      await end(first.plugin, 'SIGKILL')
      const second = await started(bench, place)
      const output = await wholeOutput(second, id, 0)
      expect(
        output === 'before\nafter\n',
        `The plugin returned ${JSON.stringify(output)} instead of “before” and “after”.`,
      )
      await end(second.plugin, 'hang up')
    },
  },
  {
    name: 'restart-exit-code',
    behaviour: 'returns the exit code of a job that ended while the plugin was stopped',
    says: 'Such a job is Finished, with its exit code.',
    async run({ bench }) {
      const place = bench.newDirectoryName()
      const first = await started(bench, place)
      const { id } = await first.jobs.begun('sleep 1; exit 6')
      await end(first.plugin, 'SIGKILL')
      // There is no plugin to ask in the meantime.
      await delay(AWAY)
      const second = await started(bench, place)
      const { status, exitCode } = await second.jobs.final(id)
      const became = `${status} with exit code ${exitCode ?? 'missing'}`
      expect(status === 'Finished' && exitCode === 6, `A job that exited with code 6 is ${became}.`)
      await end(second.plugin, 'hang up')
    },
  },
]

async function started(bench: CheckDeps['bench'], place: string): Promise<StreamDeps> {
  const plugin = await bench.bootstrapped(place)
  return { plugin, jobs: new Jobs({ bench, plugin }) }
}

async function end(plugin: Conversation, ending: Ending): Promise<void> {
  if (ending === 'hang up') plugin.hangUp()
  else plugin.signal(ending)
  await plugin.untilEnded('the exit of the plugin')
}

async function endAndStartAgain({ bench }: CheckDeps, ending: Ending): Promise<void> {
  const place = bench.newDirectoryName()
  const first = await started(bench, place)
  const running = await first.jobs.running(LONG)
  const finished = await first.jobs.ended('exit 4')
  const { id: killedId } = await first.jobs.running(LONG)
  await first.jobs.control(killedId, 'kill')
  const killed = await first.jobs.final(killedId)
  await end(first.plugin, ending)

  const { plugin, jobs } = await started(bench, place)
  for (const before of [running, finished, killed]) {
    const after = await jobs.get(before.id)
    const was = `${before.status} with exit code ${before.exitCode ?? 'missing'}`
    const is = `${after.status} with exit code ${after.exitCode ?? 'missing'}`
    expect(was === is, `A job that was ${was} before the restart is now ${is}.`)
    expect(
      before.name === after.name && before.user === after.user,
      'A job has lost its name or user.',
    )
    const isLater = isFinalStatus(before.status) || before.submissionTime === after.submissionTime
    expect(isLater, 'The submission time has changed.')
  }
  await jobs.control(running.id, 'stop')
  const { exitCode } = await jobs.final(running.id)
  expect(
    exitCode === 143,
    `After stop, a job from before the restart has the exit code ${exitCode} instead of 143.`,
  )
  await end(plugin, 'hang up')
}
