import type { Check } from '../check.ts'
import { errorIn, expectError } from '../message.ts'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { REQUEST } from '../../service/protocol.ts'
import {
  expectCounting,
  outputStream,
  type StreamDeps,
  untilComplete,
  wholeOutput,
} from '../streams.ts'
import { expect, NotSupported } from '../verdict.ts'

const BOTH = 'echo out; echo err >&2'
const LINES = 20_000
const LINE = 'a line of output that is long enough, with ä, € and 𝄞'

export const outputChecks: readonly Check[] = [
  {
    name: 'output-stdout',
    behaviour: 'streams only the standard output of a job',
    says: 'Output type 0 is standard output. The last response has `complete: true`.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit(BOTH)
      const output = await separateOutput({ plugin, jobs }, id, 0)
      expect(
        output === 'out\n',
        `The job wrote “out” to stdout, but the plugin returned ${JSON.stringify(output)}.`,
      )
    },
  },
  {
    name: 'output-stderr',
    behaviour: 'streams only the standard error of a job',
    says: 'Output type 1 is standard error. The last response has `complete: true`.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit(BOTH)
      const output = await separateOutput({ plugin, jobs }, id, 1)
      expect(
        output === 'err\n',
        `The job wrote “err” to stderr, but the plugin returned ${JSON.stringify(output)}.`,
      )
    },
  },
  {
    name: 'output-both',
    behaviour: 'streams both outputs of a job together',
    says: 'Output type 2 means both. Each response says whether it is stdout, stderr or mixed.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit(BOTH)
      const stream = outputStream({ plugin, jobs }, id, 2)
      const reported = await untilComplete(stream)
      const lines = reported.map(({ output }) => output).join('')
      expect(
        ['out\nerr\n', 'err\nout\n'].includes(lines),
        `The combined output is ${JSON.stringify(lines)}.`,
      )
      const untyped = reported.some(({ output, outputType }) => output !== '' && outputType === '')
      expect(!untyped, 'A piece of output has no type.')
    },
  },
  {
    name: 'output-empty',
    behaviour: 'ends the stream of a job without output',
    says: 'Empty output still needs a last response with `complete: true`.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit('exit 0')
      const output = await wholeOutput({ plugin, jobs }, id, 2)
      expect(
        output === '',
        `The job wrote nothing, but the plugin returned ${JSON.stringify(output)}.`,
      )
    },
  },
  {
    name: 'output-late',
    behaviour: 'returns the output after the end of the job, any number of times',
    says: 'A stream begins with the earlier output.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.ended('echo out')
      for (const time of ['first', 'second']) {
        const output = await wholeOutput({ plugin, jobs }, id, 0)
        expect(
          output === 'out\n',
          `The ${time} time, the plugin returned ${JSON.stringify(output)}.`,
        )
      }
    },
  },
  {
    name: 'output-live',
    behaviour: 'streams output while the job is running',
    says: 'Output is sent as the job writes it. The stream ends with the job.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running('echo early; exec sleep 300')
      const stream = outputStream({ plugin, jobs }, id, 0)
      const early = await stream.until(
        (reported) => reported.map(({ output }) => output).join('') === 'early\n',
        'the output of a running job',
      )
      expect(!early.some(({ complete }) => complete), 'The stream ended before the job.')
      await jobs.control(id, 'kill')
      await stream.until((reported) => reported.at(-1)?.complete === true, 'the end of the output')
    },
  },
  {
    name: 'output-sequence',
    behaviour: 'numbers the responses of each stream',
    says: 'Each stream has its own increasing `seqId`.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit('echo 1; sleep 0.7; echo 2; sleep 0.7; echo 3')
      const streams = [2, 2].map(() => outputStream({ plugin, jobs }, id, 2))
      for (const stream of streams) {
        const reported = await stream.until((all) => all.at(-1)?.complete === true, 'the end')
        expectCounting(
          reported.map(({ seqId }) => seqId),
          'The `seqId` values of an output stream',
        )
        const lines = reported.map(({ output }) => output).join('')
        expect(
          lines === '1\n2\n3\n',
          `One of two parallel streams returned ${JSON.stringify(lines)}.`,
        )
      }
    },
  },
  {
    name: 'output-large',
    behaviour: 'streams large output without exceeding the message size or splitting characters',
    says: 'A message has at most 5 MiB.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.submit(`yes '${LINE}' | head -n ${LINES}`)
      const output = await wholeOutput({ plugin, jobs }, id, 0)
      const wanted = `${LINE}\n`.repeat(LINES)
      const [reported, whole] = [output.length, wanted.length]
      expect(
        reported === whole,
        `The job wrote ${whole} characters, but the plugin returned ${reported}.`,
      )
      expect(output === wanted, 'The plugin returned damaged multi-byte characters.')
    },
  },
  {
    name: 'output-cancel',
    behaviour: 'sends no more output after a stream is closed',
    says: 'The same request with `cancel: true` closes only its own stream.',
    async run({ plugin, jobs }) {
      const { id } = await jobs.running('while :; do echo tick; sleep 0.1; done')
      const [closed, open] = [0, 0].map(() => outputStream({ plugin, jobs }, id, 0 as const))
      if (closed === undefined || open === undefined) return
      for (const stream of [closed, open]) {
        await stream.until((reported) => reported.some(({ output }) => output !== ''), 'output')
      }
      closed.cancel()
      // The response to this request arrives after all earlier output.
      await jobs.get(id)
      const before = closed.raw().length
      const seen = open.raw().length
      await open.until((reported) => reported.length > seen + 2, 'output in the other stream')
      const more = closed.raw().length - before
      // One response may already have been on its way.
      expect(more <= 1, `${more} more responses arrived after the stream was closed.`)
    },
  },
  {
    name: 'output-unknown',
    behaviour: 'refuses the output of an unknown job',
    says: 'The output of an unknown job is error 3, or 7 if the plugin keeps no output.',
    async run({ jobs }) {
      const answer = await jobs.request(REQUEST.output, 'no-such-job', {
        cancel: false,
        outputType: 2,
      })
      const what = 'a request for the output of an unknown job'
      if (errorIn(answer)?.errorCode === PLUGIN_ERROR.outputNotFound) return
      expectError(answer, [PLUGIN_ERROR.jobNotFound], what)
    },
  },
]

/** Returns one of the outputs of a job. Throws NotSupported if the plugin marks it as a mixture of both. */
async function separateOutput(deps: StreamDeps, id: string, outputType: 0 | 1): Promise<string> {
  const stream = outputStream(deps, id, outputType)
  const reported = await untilComplete(stream)
  const isMixed = reported.some((each) => each.output !== '' && each.outputType === 'mixed')
  if (isMixed) throw new NotSupported('The plugin does not separate the outputs of a job.')
  return reported.map(({ output }) => output).join('')
}
