import { z } from 'zod'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { encodeFrame } from '../../service/frames.ts'
import { API_VERSION, REQUEST, RESPONSE } from '../../service/protocol.ts'
import { clusterInfoResponse } from '../responses.ts'
import type { Check } from '../check.ts'
import { parseResponse, expectError } from '../message.ts'
import { expect } from '../verdict.ts'

const version = z.looseObject({
  messageType: z.literal(RESPONSE.bootstrap),
  version: z.looseObject({ major: z.int(), minor: z.int(), patch: z.int() }),
})

export const startChecks: readonly Check[] = [
  {
    name: 'bootstrap',
    behaviour: 'responds to the bootstrap request with its API version',
    says: 'Response 1 has `version` with major, minor and patch. The major version must equal the Launcher’s.',
    async run({ bench }) {
      const plugin = bench.started(bench.newDirectoryName())
      const question = { messageType: REQUEST.bootstrap, version: API_VERSION }
      const answer = await plugin.request(question, 'the bootstrap request')
      const { major } = parseResponse(answer, version, 'a bootstrap response').version
      expect(
        major === API_VERSION.major,
        `The plugin uses version ${major} instead of ${API_VERSION.major}.`,
      )
      await plugin.kill()
    },
  },
  {
    name: 'bootstrap-version',
    behaviour: 'refuses a Launcher with another major version',
    says: 'The response to a bootstrap request with another major version is error 10.',
    async run({ bench }) {
      const plugin = bench.started(bench.newDirectoryName())
      const other = { major: API_VERSION.major + 96, minor: 0, patch: 0 }
      const question = { messageType: REQUEST.bootstrap, version: other }
      const answer = await plugin.request(question, 'a bootstrap request with version 99')
      const codes = [PLUGIN_ERROR.unsupportedVersion]
      expectError(answer, codes, 'a bootstrap request with version 99')
      await plugin.kill()
    },
  },
  {
    name: 'heartbeat',
    behaviour: 'responds to heartbeats',
    says: 'A heartbeat and its response have message type 0 and request id 0. The Launcher restarts a silent plugin.',
    async run({ plugin }) {
      const heartbeats = () => plugin.messages.filter(({ messageType }) => messageType === 0)
      const before = heartbeats().length
      for (const count of [1, 2, 3]) {
        plugin.sendBytes(encodeFrame({ messageType: REQUEST.heartbeat, requestId: 0 }))
        await plugin.until(
          () => heartbeats().length >= before + count || undefined,
          'a response to a heartbeat',
        )
      }
      const all = heartbeats()
      expect(
        all.every(({ requestId }) => requestId === 0),
        'The response to a heartbeat has a request id other than 0.',
      )
    },
  },
  {
    name: 'cluster-info',
    behaviour: 'describes the features of its cluster',
    says: 'Response 8 describes containers, images, queues, limits (each with a type), profiles, constraints and settings.',
    async run({ bench, plugin }) {
      const user = { username: bench.user, requestUsername: bench.user }
      const question = { messageType: REQUEST.clusterInfo, ...user }
      const answer = await plugin.request(question, 'a request for the cluster info')
      const info = parseResponse(answer, clusterInfoResponse, 'the cluster info')
      const { queues = [], defaultQueue = '', images = [], defaultImage = '' } = info
      expect(
        defaultQueue === '' || queues.includes(defaultQueue),
        `The default queue ${defaultQueue} is not in the list of queues.`,
      )
      expect(
        defaultImage === '' || info.allowUnknownImages || images.includes(defaultImage),
        `The default image ${defaultImage} is not in the list of images.`,
      )
    },
  },
]
