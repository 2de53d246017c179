import { JOB_STATUSES } from '../../service/job.ts'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { REQUEST } from '../../service/protocol.ts'
import type { Check } from '../check.ts'
import { expectError } from '../message.ts'
import { expectCounting, statusStream } from '../streams.ts'
import { expect } from '../verdict.ts'

export const statusChecks: readonly Check[] = [
  {
    name: 'status-present',
    behaviour: 'sends the current status of a job first',
    says: 'A status stream begins with the current status of the job.',
    async run({ plugin, jobs }) {
      for (const script of ['exec sleep 300', 'exit 0']) {
        const { id, status } = script === 'exit 0' ? await jobs.ended(script) : await jobs.running()
        const [first] = await statusStream({ plugin, jobs }, id).until(
          (reported) => reported.length > 0,
          'the current status of a job',
        )
        expect(
          first?.id === id && first.status === status,
          `The job is ${status}, but the plugin returned ${first?.status}.`,
        )
      }
    },
  },
  {
    name: 'status-changes',
    behaviour: 'sends each new status of a job',
    says: 'A job is Pending, then Running, then has a final status. It never returns to an earlier status.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit('sleep 0.5')
      const reported = await statusStream({ plugin, jobs }, id).until(
        (all) => all.some(({ status }) => status === 'Finished'),
        'the status Finished',
      )
      const places = reported.map(({ status }) => JOB_STATUSES.indexOf(status))
      const goesOn = places.every((place, index) => place >= (places[index - 1] ?? 0))
      const way = reported.map(({ status }) => status).join(', ')
      expect(
        goesOn && reported.every((each) => each.id === id),
        `The plugin returned these statuses: ${way}.`,
      )
      expect(
        reported.some(({ status }) => status === 'Running'),
        `The status Running is missing: ${way}.`,
      )
    },
  },
  {
    name: 'status-all',
    behaviour: 'sends the status of all jobs in one stream, including later ones',
    says: 'The job id `*` means all jobs of the user. The user `*` means all users.',
    async run({ plugin, jobs }) {
      const before = await jobs.running()
      const streams = [
        statusStream({ plugin, jobs }, '*'),
        statusStream({ plugin, jobs }, '*', { username: '*', requestUsername: '*' }),
      ]
      const later = await jobs.submit('exit 0')
      for (const stream of streams) {
        await stream.until((reported) => {
          const tells = (id: string, wanted: string) =>
            reported.some((each) => each.id === id && each.status === wanted)
          return tells(before.id, 'Running') && tells(later.id, 'Finished')
        }, 'the status of each job')
        stream.cancel()
      }
    },
  },
  {
    name: 'status-sequence',
    behaviour: 'numbers the responses of each status stream',
    says: 'A status has `sequences`, with the id and the own `seqId` of each request that it belongs to.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.begun('sleep 0.5')
      const streams = [1, 2].map(() => statusStream({ plugin, jobs }, id))
      for (const stream of streams) {
        const reported = await stream.until(
          (all) => all.some(({ status }) => status === 'Finished'),
          'the status Finished in each stream',
        )
        const numbers = reported.flatMap(({ sequences }) =>
          sequences.filter((each) => each.requestId === stream.requestId).map(({ seqId }) => seqId),
        )
        expectCounting(numbers, 'The `seqId` values of a status stream')
      }
    },
  },
  {
    name: 'status-cancel',
    behaviour: 'sends no more statuses after a stream is closed',
    says: 'The same request with `cancel: true` closes only its own stream.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running()
      const closed = statusStream({ plugin, jobs }, id)
      const open = statusStream({ plugin, jobs }, id)
      for (const stream of [closed, open]) {
        await stream.until((reported) => reported.length > 0, 'the current status of a job')
      }
      closed.cancel()
      await jobs.get(id)
      const before = closed.raw().length
      await jobs.control(id, 'kill')
      await open.until(
        (reported) => reported.some(({ status }) => status === 'Killed' || status === 'Finished'),
        'the end of a job in the other stream',
      )
      expect(closed.raw().length === before, 'A stream continued after it was closed.')
    },
  },
  {
    name: 'status-unknown',
    behaviour: 'refuses the status of an unknown job',
    says: 'The status of an unknown job is error 3.',
    async run({ jobs }) {
      const answer = await jobs.request(REQUEST.status, 'no-such-job', { cancel: false })
      const what = 'a request for the status of an unknown job'
      expectError(answer, [PLUGIN_ERROR.jobNotFound], what)
    },
  },
]
