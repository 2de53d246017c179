import { setTimeout as delay } from 'node:timers/promises'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { REQUEST } from '../../service/protocol.ts'
import { controlResponse } from '../responses.ts'
import type { Check } from '../check.ts'
import { LONG } from '../jobs.ts'
import { parseResponse, errorIn, expectError } from '../message.ts'
import { outputStream } from '../streams.ts'
import { expect, NotSupported } from '../verdict.ts'

const TERMINATED = 143
const KILLED = 137
/** How many ms the output of a job may take to stop after it is suspended, and for how long it must then stay the same. */
const SETTLE = 1_000
/** How many times as long the output of a suspended job may continue. */
const SETTLE_TURNS = 10

/** Checks for stopping, killing, canceling, suspending and resuming jobs. */
export const controlChecks: readonly Check[] = [
  {
    name: 'stop',
    behaviour: 'stops a job',
    says: 'Operation 2 sends SIGTERM. The job becomes Finished (Killed on some schedulers) with exit code 143.',
    async run({ jobs }) {
      const { id } = await jobs.running(LONG)
      await jobs.control(id, 'stop')
      const { status, exitCode } = await jobs.final(id)
      const became = `${status} with exit code ${exitCode ?? 'missing'}`
      const isRight = status === 'Finished' || status === 'Killed'
      expect(isRight && exitCode === TERMINATED, `After stop, the job is ${became}.`)
    },
  },
  {
    name: 'stop-gently',
    behaviour: 'lets a stopped job shut down cleanly',
    says: 'A job can handle SIGTERM. The plugin reports the job’s own exit code.',
    async run({ plugin, jobs }) {
      const script = 'trap "exit 9" TERM; echo ready; while :; do sleep 0.1; done'
      const { id } = await jobs.running(script)
      const output = outputStream({ plugin, jobs }, id, 0)
      await output.until(
        (reported) => reported.some((each) => each.output !== ''),
        'the output of a running job',
      )
      await jobs.control(id, 'stop')
      const { exitCode } = await jobs.final(id)
      expect(
        exitCode === 9,
        `A job that exits with code 9 after SIGTERM has the exit code ${exitCode}.`,
      )
    },
  },
  {
    name: 'kill',
    behaviour: 'kills a job that ignores SIGTERM',
    says: 'Operation 3 sends SIGKILL. The job becomes Killed with exit code 137 (143 on some schedulers).',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running('trap "" TERM; echo ready; while :; do sleep 0.1; done')
      const output = outputStream({ plugin, jobs }, id, 0)
      await output.until(
        (reported) => reported.some((each) => each.output !== ''),
        'the output of a running job',
      )
      await jobs.control(id, 'kill')
      const { status, exitCode } = await jobs.final(id)
      expect(status === 'Killed', `After kill, the job is ${status}.`)
      const codes: (number | undefined)[] = [KILLED, TERMINATED]
      expect(codes.includes(exitCode), `The exit code is ${exitCode ?? 'missing'} instead of 137.`)
    },
  },
  {
    name: 'cancel',
    behaviour: 'cancels a job that has not started',
    says: 'Operation 4 cancels a Pending job. For a started job, it returns error 8.',
    async run({ plugin, jobs }) {
      const { id } = jobs.accepted(await plugin.request(jobs.submission(LONG), 'a submission'))
      const answer = await jobs.tryControl(id, 'cancel')
      if (errorIn(answer)?.errorCode === PLUGIN_ERROR.invalidJobState) {
        throw new NotSupported('Jobs do not stay Pending long enough for this check.')
      }
      const what = 'the response to cancel'
      const { operationComplete, statusMessage = '' } = parseResponse(answer, controlResponse, what)
      expect(operationComplete, `The operation cancel did not complete: “${statusMessage}”`)
      const { status } = await jobs.final(id)
      expect(status === 'Canceled', `After cancel, the job is ${status}.`)
    },
  },
  {
    name: 'suspend-resume',
    behaviour: 'suspends and resumes a job',
    says: 'Operation 0 suspends a Running job until operation 1.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running('while :; do echo tick; sleep 0.1; done')
      const output = outputStream({ plugin, jobs }, id, 0)
      const length = () => output.reported().reduce((sum, each) => sum + each.output.length, 0)
      await jobs.control(id, 'suspend')
      await jobs.reaches(id, 'Suspended')
      // Grid Engine reports the status before its signal has reached the job.
      for (let turn = 0, seen = -1; turn < SETTLE_TURNS && seen !== length(); turn++) {
        seen = length()
        await delay(SETTLE)
      }
      const before = length()
      await delay(SETTLE)
      expect(length() === before, 'A suspended job still writes output.')
      await jobs.control(id, 'resume')
      await jobs.reaches(id, 'Running')
      await plugin.until(() => length() > before || undefined, 'the output of a resumed job')
    },
  },
  {
    name: 'control-state',
    behaviour: 'refuses operations that the status of a job does not allow',
    says: 'Error 8 is for canceling or resuming a running job, and for any operation on an ended job.',
    async run({ jobs }) {
      const running = await jobs.running(LONG)
      const ended = await jobs.ended('exit 0')
      const cases = [
        [running.id, 'running', 'cancel'],
        [running.id, 'running', 'resume'],
        [ended.id, 'ended', 'stop'],
        [ended.id, 'ended', 'kill'],
        [ended.id, 'ended', 'suspend'],
        [ended.id, 'ended', 'resume'],
        [ended.id, 'ended', 'cancel'],
      ] as const
      for (const [id, state, operation] of cases) {
        const answer = await jobs.tryControl(id, operation)
        const optional =
          operation === 'stop' || operation === 'kill' ? [] : [PLUGIN_ERROR.notSupported]
        const codes = [PLUGIN_ERROR.invalidJobState, ...optional]
        expectError(answer, codes, `${operation} for a job that is ${state}`)
      }
      await jobs.reaches(running.id, 'Running')
    },
  },
  {
    name: 'control-unknown',
    behaviour: 'refuses to control an unknown job',
    says: 'An unknown job is error 3.',
    async run({ jobs }) {
      const answer = await jobs.tryControl('no-such-job', 'stop')
      expectError(answer, [PLUGIN_ERROR.jobNotFound], 'stop for an unknown job')
    },
  },
  {
    name: 'control-all',
    behaviour: 'refuses to control all jobs at once',
    says: 'For control requests, the job id `*` is error 2.',
    async run({ jobs }) {
      const { id } = await jobs.running(LONG)
      const answer = await jobs.tryControl('*', 'kill')
      expectError(answer, [PLUGIN_ERROR.invalidRequest], 'kill for all jobs')
      await jobs.reaches(id, 'Running')
    },
  },
  {
    name: 'control-operation',
    behaviour: 'refuses an unknown operation',
    says: 'An operation other than 0 to 4 is error 2 or 1.',
    async run({ jobs }) {
      const { id } = await jobs.running(LONG)
      const answer = await jobs.request(REQUEST.control, id, { operation: 99 })
      const codes = [PLUGIN_ERROR.invalidRequest, PLUGIN_ERROR.notSupported]
      expectError(answer, codes, 'operation 99')
      await jobs.reaches(id, 'Running')
    },
  },
]
