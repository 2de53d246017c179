import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { REQUEST } from '../../service/protocol.ts'
import type { Check } from '../check.ts'
import { expectError } from '../message.ts'
import { expectCounting, usageStream } from '../streams.ts'
import { expect } from '../verdict.ts'

export const usageChecks: readonly Check[] = [
  {
    name: 'usage',
    behaviour: 'streams the resource usage of a running job until it ends',
    says: 'Responses have the CPU usage in percent and seconds, the memory in MB, and `sequences`. The last response has `complete: true`.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running()
      const closed = usageStream({ plugin, jobs }, id)
      const stream = usageStream({ plugin, jobs }, id)
      closed.cancel()
      const reported = await stream.until(
        (all) => all.length > 0,
        'the resource usage of a running job',
      )
      expect(!reported.some(({ complete }) => complete), 'The stream ended before the job.')
      const before = closed.raw().length
      await jobs.control(id, 'kill')
      const all = await stream.until(
        (each) => each.at(-1)?.complete === true,
        'the end of the usage stream',
      )
      const { requestId } = stream
      const numbers = all.flatMap(({ sequences }) =>
        sequences.filter((each) => each.requestId === requestId).map(({ seqId }) => seqId),
      )
      expectCounting(numbers, 'The `seqId` values of a usage stream')
      expect(closed.raw().length === before, 'A stream continued after it was closed.')
    },
  },
  {
    name: 'usage-not-running',
    behaviour: 'refuses the resource usage of a job that is not running',
    says: 'The resource usage of a job that is not Running is error 6.',
    async run({ jobs }) {
      const { id } = await jobs.ended('exit 0')
      const answer = await jobs.request(REQUEST.usage, id, { cancel: false })
      const what = 'a request for the resource usage of an ended job'
      expectError(answer, [PLUGIN_ERROR.jobNotRunning, PLUGIN_ERROR.notSupported], what)
    },
  },
]
