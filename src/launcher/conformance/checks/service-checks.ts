import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { RELOAD_ERROR, REQUEST, RESPONSE } from '../../service/protocol.ts'
import { metricsMessage, networkResponse } from '../responses.ts'
import type { Check } from '../check.ts'
import { parseResponse, expectError, type Message } from '../message.ts'
import { expect, NotSupported } from '../verdict.ts'

const nodesResponse = z.looseObject({ messageType: z.literal(RESPONSE.loadBalancerNodes) })
const reloadResponse = z.looseObject({
  messageType: z.literal(RESPONSE.configReload),
  errorType: z.int(),
  errorMessage: z.string().default(''),
})

/** For how many intervals to wait for metrics. */
const INTERVALS = 5

export const serviceChecks: readonly Check[] = [
  {
    name: 'network',
    behaviour: 'returns the addresses of a running job',
    says: 'Response 7 has `host` and `ipAddresses`.',
    async run({ jobs }) {
      const { id } = await jobs.running()
      parseResponse(
        await jobs.request(REQUEST.network, id),
        networkResponse,
        'the addresses of a job',
      )
    },
  },
  {
    name: 'network-unknown',
    behaviour: 'refuses the addresses of an unknown job',
    says: 'An unknown job is error 3.',
    async run({ jobs }) {
      const answer = await jobs.request(REQUEST.network, 'no-such-job')
      const what = 'a request for the addresses of an unknown job'
      expectError(answer, [PLUGIN_ERROR.jobNotFound], what)
    },
  },
  {
    name: 'load-balancer-nodes',
    behaviour: 'accepts the nodes of a load-balanced Launcher',
    says: 'Request 201 contains all nodes. The response has the same type and no other fields.',
    async run({ plugin }) {
      const node = { ipv4: '192.0.2.1', port: '5559', lastSeen: new Date().toISOString() }
      const nodes = ['a', 'b'].map((host) => ({ ...node, host, status: 'Online' }))
      const user = { username: '*', requestUsername: '*' }
      for (const some of [nodes, []]) {
        const question = { messageType: REQUEST.loadBalancerNodes, ...user, nodes: some }
        const answer = await plugin.request(question, 'the nodes of a load-balanced Launcher')
        parseResponse(answer, nodesResponse, 'a response to the nodes')
      }
    },
  },
  {
    name: 'config-reload',
    behaviour: 'reloads its configuration',
    says: 'The response to request 202 has `errorType` 0 for success, or 1, 2 or 3 with a message. -1 means an unknown error.',
    async run({ plugin }) {
      const user = { username: '*', requestUsername: '*' }
      const question = { messageType: REQUEST.configReload, ...user }
      const answer = await plugin.request(question, 'a configuration reload')
      const reload = parseResponse(answer, reloadResponse, 'a response to a configuration reload')
      const { errorType, errorMessage } = reload
      if (errorType > RELOAD_ERROR.save)
        throw new NotSupported(`The plugin returned errorType ${errorType}.`)
      const why = `The plugin refused the configuration that it had started with: ${errorType}, “${errorMessage}”`
      expect(errorType === RELOAD_ERROR.none, why)
    },
  },
  {
    name: 'metrics',
    behaviour: 'reports its metrics',
    says: 'Message 203 has no request. It contains the uptime in seconds, the memory in bytes, and at least ten latency buckets.',
    async run({ bench, plugin, jobs }) {
      await jobs.submit('exit 0')
      const metrics = () => plugin.messages.filter((each) => each.messageType === RESPONSE.metrics)
      await Promise.race([
        plugin.until(() => metrics()[0], 'metrics').catch(() => undefined),
        delay(INTERVALS * bench.metricsInterval * 1000),
      ])
      const all = metrics()
      if (all.length === 0) {
        throw new NotSupported(`No metrics arrived within ${INTERVALS} intervals.`)
      }
      const reported = all.map((each: Message) => parseResponse(each, metricsMessage, 'metrics'))
      const uptimes = reported.map(({ uptimeSeconds }) => uptimeSeconds)
      const grows = uptimes.every((uptime, index) => uptime >= (uptimes[index - 1] ?? 0))
      expect(grows, `The uptime does not increase: ${uptimes.join(', ')}.`)
    },
  },
]
