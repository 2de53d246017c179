import { setImmediate } from 'node:timers/promises'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { encodeFrame, MAX_MESSAGE_BYTES } from '../../service/frames.ts'
import { REQUEST } from '../../service/protocol.ts'
import { clusterInfoResponse, jobsResponse } from '../responses.ts'
import type { Check, CheckDeps } from '../check.ts'
import type { Conversation } from '../conversation.ts'
import { parseResponse, errorIn, expectError } from '../message.ts'
import { expectOrder } from '../order.ts'
import { expect, NotSupported } from '../verdict.ts'

const UNKNOWN_TYPE = 999
const MANY = 200
const MEBIBYTE = 1_048_576

export const faultChecks: readonly Check[] = [
  {
    name: 'unknown-message',
    behaviour: 'refuses a message of an unknown type, and keeps running',
    says: 'An unknown request is error 1 or 2, because a newer Launcher may send it.',
    async run({ bench }) {
      const plugin = await bench.bootstrapped(bench.newDirectoryName())
      const requestId = plugin.send({ messageType: UNKNOWN_TYPE })
      const what = 'a response to a message of an unknown type'
      const answer = await plugin.until(() => plugin.responses(requestId)[0] ?? plugin.ending, what)
      if (typeof answer === 'string') {
        // Plugins with Posit's Go SDK do this.
        throw new NotSupported(`The plugin exits, and the Launcher must restart it: ${answer}`)
      }
      const codes = [PLUGIN_ERROR.notSupported, PLUGIN_ERROR.invalidRequest]
      expectError(answer, codes, 'a message of an unknown type')
      await expectAlive(plugin)
      await plugin.kill()
    },
  },
  {
    name: 'unknown-fields',
    behaviour: 'ignores unknown fields',
    says: 'A newer Launcher may send more fields.',
    async run({ bench, plugin, jobs }) {
      const tags = [`${bench.mark}-fields-unknown`]
      const more = { tags, fieldOfTomorrow: { of: ['things'] } }
      const { id } = await jobs.submit('exit 0', more)
      const answer = await jobs.request(REQUEST.get, '*', more)
      const { jobs: reported } = parseResponse(answer, jobsResponse, 'a list of jobs')
      expect(
        reported.some((job) => job.id === id),
        'The list does not contain the job.',
      )
      await expectAlive(plugin)
    },
  },
  {
    name: 'split-frames',
    behaviour: 'reads messages that arrive in pieces',
    says: 'A message is its length in four bytes, big-endian, followed by JSON. A pipe may split it anywhere.',
    async run({ bench, plugin }) {
      const user = { username: bench.user, requestUsername: bench.user }
      const question = { messageType: REQUEST.clusterInfo, ...user }
      const slow = plugin.prepare(question)
      for (const byte of slow.frame) {
        plugin.sendBytes(Buffer.from([byte]))
        await setImmediate()
      }
      const first = await plugin.until(
        () => plugin.responses(slow.requestId)[0],
        'a response to a message sent in single bytes',
      )
      parseResponse(first, clusterInfoResponse, 'the cluster info')
      const three = [question, question, question].map((each) => plugin.prepare(each))
      plugin.sendBytes(Buffer.concat(three.map(({ frame }) => frame)))
      for (const { requestId } of three) {
        await plugin.until(
          () => plugin.responses(requestId)[0],
          'a response to each of three messages sent together',
        )
      }
    },
  },
  {
    name: 'malformed-json',
    behaviour: 'exits or responds if a message is not JSON',
    says: 'The plugin cannot recover from this. It may exit, but must not hang.',
    async run(deps) {
      const body = Buffer.from('{"messageType": 3, "requestId": ')
      const frame = Buffer.alloc(4 + body.length)
      frame.writeUInt32BE(body.length)
      body.copy(frame, 4)
      await expectEndOrLife(deps, frame, 'a message that is not JSON')
    },
  },
  {
    name: 'no-request',
    behaviour: 'exits or responds if a message is not a request',
    says: 'JSON without a message type or a request id is not a request. The plugin must not hang.',
    async run(deps) {
      await expectEndOrLife(
        deps,
        encodeFrame({ hello: 'world' }),
        'a message that is not a request',
      )
    },
  },
  {
    name: 'oversized-frame',
    behaviour: 'exits or responds if a message is too long',
    says: 'A message has at most 5 MiB. The plugin must not wait for the rest of a longer one or allocate memory for it.',
    async run(deps) {
      const header = Buffer.alloc(8)
      header.writeUInt32BE(MAX_MESSAGE_BYTES * 100)
      await expectEndOrLife(deps, header, 'a message that is too long')
    },
  },
  {
    name: 'large-message',
    behaviour: 'reads a large message',
    says: 'A message may have up to 5 MiB.',
    async run({ plugin, jobs }) {
      const metadata = { text: 'x'.repeat(4 * MEBIBYTE) }
      const answer = await plugin.request(
        jobs.submission('exit 0', { metadata, tags: [] }),
        'a submission of 4 MiB',
      )
      // A plugin may have a smaller limit.
      if (errorIn(answer) === undefined) jobs.accepted(answer)
      await expectAlive(plugin)
    },
  },
  {
    name: 'many-requests',
    behaviour: 'responds to many parallel requests, once to each',
    says: 'The Launcher does not wait for a response before it sends the next request.',
    async run({ bench, plugin, jobs }) {
      const tags = [`${bench.mark}-many`]
      const submissions = Array.from({ length: 10 }, () =>
        plugin.send(jobs.submission('exit 0', { tags })),
      )
      const others = Array.from({ length: MANY }, (_, index) =>
        index % 2 === 0
          ? plugin.send(jobs.about(REQUEST.get, '*', { tags }))
          : plugin.send(jobs.about(REQUEST.clusterInfo, '*')),
      )
      const all = [...submissions, ...others]
      await plugin.until(
        () => all.every((id) => plugin.responses(id).length > 0) || undefined,
        `a response to each of ${all.length} requests`,
      )
      const accepted = submissions.flatMap((id) =>
        plugin.responses(id).map((one) => jobs.accepted(one)),
      )
      const ids = new Set(accepted.map(({ id }) => id))
      expect(ids.size === submissions.length, 'Ten submissions did not create ten different jobs.')
      for (const id of ids) await jobs.final(id)
    },
  },
  {
    name: 'answers',
    behaviour: 'responds to each request once, and numbers its responses',
    says: '`requestId` is the id of the request. `responseId` numbers the responses, and is 0 for errors and messages without a request.',
    async run({ bench }) {
      for (const each of bench.conversations) expectOrder(each)
    },
  },
]

/** Throws CheckFailure unless the plugin responds to a request now. */
async function expectAlive(plugin: Conversation): Promise<void> {
  const user = { username: '*', requestUsername: '*' }
  const question = { messageType: REQUEST.get, ...user, jobId: '*', encodedJobId: '*' }
  parseResponse(await plugin.request(question, 'a later request'), jobsResponse, 'a list of jobs')
}

/** Throws CheckFailure unless the plugin exits or responds to a later request after it gets these bytes. */
async function expectEndOrLife({ bench }: CheckDeps, bytes: Buffer, what: string): Promise<void> {
  const plugin = await bench.bootstrapped(bench.newDirectoryName())
  plugin.sendBytes(bytes)
  const user = { username: '*', requestUsername: '*' }
  const question = { messageType: REQUEST.get, ...user, jobId: '*', encodedJobId: '*' }
  const requestId = plugin.send(question)
  const said = plugin.messages.length
  await plugin.until(() => {
    const hasAnswered = plugin.responses(requestId).length > 0 || plugin.messages.length > said
    return hasAnswered || plugin.ending !== undefined || undefined
  }, `an exit or a response after ${what}`)
  await plugin.kill()
}
