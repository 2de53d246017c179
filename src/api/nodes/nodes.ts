import { z } from 'zod'
import type { Nodes } from '../../nodes/nodes.ts'
import type { Api } from '../api.ts'
import { lineOfText, queryFlag } from '../request-fields.ts'
import {
  nodeResponse,
  nodeJson,
  type NodeJson,
  nodesResponse,
  nodeSessionJson,
  nodeWorkResponse,
} from './node-json.ts'
import type { SessionExtras } from '../sessions/session-json.ts'

export interface NodeDeps {
  readonly nodes: Pick<
    Nodes,
    | 'listNodes'
    | 'sessionsOf'
    | 'jobsOf'
    | 'drainNode'
    | 'retireNode'
    | 'undrainNode'
    | 'declareNodeDead'
    | 'removeNode'
    | 'requireStart'
  >
  readonly extras: Pick<SessionExtras, 'report'>
}

const params = { name: z.string() }
/** Nodes of release 0.5.0 ignore these two queries. */
const seenDrain = {
  drainVersion: z
    .string()
    .regex(/^\d{1,9}$/, 'must be a whole number')
    .transform(Number)
    .optional()
    .describe(
      'The `drainVersion` that you have seen. If the node has another one, nothing changes.',
    ),
}
const seenStart = {
  startedAt: z.iso
    .datetime({ offset: true })
    .optional()
    .describe(
      'The `startedAt` that you have seen. If the node has started again since, nothing changes.',
    ),
}
const isNow = { 200: { description: 'The node as it is now.', body: nodeResponse } }

const listNodes = {
  id: 'listNodes',
  administrators: true,
  method: 'get',
  path: '/nodes',
  summary: 'List the nodes of the cluster',
  responses: {
    200: { description: 'All nodes, including offline ones.', body: nodesResponse },
  },
} as const

const listNodeSessions = {
  id: 'listNodeSessions',
  administrators: true,
  method: 'get',
  path: '/nodes/{name}/sessions',
  summary: 'List the sessions of a node, oldest first',
  params,
  errors: ['NODE_NOT_FOUND'],
  responses: {
    200: {
      description: 'All sessions, including ended ones, and the jobs that run.',
      body: nodeWorkResponse,
    },
  },
} as const

/** A deadline further in the past is a typing error, which would stop all sessions at once. In ms. */
const PAST_MS = 5 * 60_000

const drainBody = z
  .strictObject({
    deadline: z.iso
      .datetime({ offset: true, error: 'must be a time such as 2026-11-24T18:00:00Z, or null' })
      .transform((text) => new Date(text))
      .refine((at) => at.getTime() > Date.now() - PAST_MS, 'must not be in the past')
      .nullish()
      .describe(
        'When the remaining sessions and jobs are stopped; null to withdraw the deadline. If it is missing, an earlier one stays.',
      ),
    reason: lineOfText(200)
      .nullish()
      .describe('What the affected users are told. If it is missing, an earlier one stays.'),
  })
  .refine(({ deadline, reason }) => !reason || deadline != null, {
    path: ['reason'],
    error: 'needs a deadline',
  })
  .optional()

const drainNode = {
  id: 'drainNode',
  administrators: true,
  method: 'post',
  path: '/nodes/{name}/drain',
  summary: 'Drain a node: it keeps its sessions and gets no new ones',
  params,
  query: seenDrain,
  body: drainBody,
  errors: ['NODE_NOT_FOUND', 'STATE_CHANGED'],
  responses: isNow,
} as const

const retireNode = {
  id: 'retireNode',
  administrators: true,
  method: 'post',
  path: '/nodes/{name}/retire',
  summary: 'Retire a node: it accepts no work, and leaves for good once it is empty',
  description:
    'Its server may be switched off once the node has `retiredAt`. The cluster then forgets the node.',
  params,
  query: seenDrain,
  body: drainBody,
  errors: ['NODE_NOT_FOUND', 'CANNOT_RETIRE', 'STATE_CHANGED'],
  responses: isNow,
} as const

const undrainNode = {
  id: 'undrainNode',
  administrators: true,
  method: 'post',
  path: '/nodes/{name}/undrain',
  summary: 'End the drain or retirement: the node gets new sessions again',
  params,
  query: seenDrain,
  errors: ['NODE_NOT_FOUND', 'STATE_CHANGED'],
  responses: isNow,
} as const

const declareNodeDead = {
  id: 'declareNodeDead',
  administrators: true,
  method: 'post',
  path: '/nodes/{name}/declare-dead',
  summary: 'Declare that the server of a node is off',
  description:
    'Its sessions start again on other nodes, and its running jobs fail. If the server still runs, their programs end when it returns.',
  params,
  query: { force: queryFlag('Also if the server still answers on the network.'), ...seenStart },
  errors: ['NODE_NOT_FOUND', 'NODE_ONLINE', 'STATE_CHANGED'],
  responses: isNow,
} as const

const removeNode = {
  id: 'removeNode',
  administrators: true,
  method: 'delete',
  path: '/nodes/{name}',
  summary: 'Remove a node that is permanently offline',
  description: 'This also declares its server dead, unless that still answers on the network.',
  params,
  query: seenStart,
  errors: ['NODE_NOT_FOUND', 'NODE_ONLINE', 'STATE_CHANGED'],
  responses: { 204: { description: 'The node is removed. It is added again if it starts.' } },
} as const

/**
 * Routes to list, drain, retire, undrain and remove nodes, to declare them dead, and to list their sessions, for administrators.
 */
export function nodeRoutes(api: Api, { nodes, extras }: NodeDeps): void {
  api.add('admin', listNodes, async () => ({
    status: 200,
    body: { items: (await nodes.listNodes()).map(nodeJson) },
  }))

  api.add('admin', listNodeSessions, async ({ params }) => {
    const held = await nodes.sessionsOf(params.name)
    const items = held.map((each) => nodeSessionJson(each, extras))
    const jobs = nodes
      .jobsOf(params.name)
      .map(({ id, user, name, state }) => ({ id, user, name, state }))
    return { status: 200, body: { items, jobs } }
  })

  api.add('admin', drainNode, async ({ params, query, body, record }) => {
    const change = { ...body, seenVersion: query.drainVersion }
    const node = nodeJson(await nodes.drainNode(params.name, change))
    record?.({ action: 'node.drained', details: drainDetails(node) })
    return { status: 200, body: node }
  })

  api.add('admin', retireNode, async ({ params, query, body, record }) => {
    const change = { ...body, seenVersion: query.drainVersion }
    const node = nodeJson(await nodes.retireNode(params.name, change))
    record?.({ action: 'node.retiring', details: drainDetails(node) })
    return { status: 200, body: node }
  })

  api.add('admin', undrainNode, async ({ params, query, record }) => {
    const node = await nodes.undrainNode(params.name, query.drainVersion)
    record?.({ action: 'node.undrained', details: { node: params.name } })
    return { status: 200, body: nodeJson(node) }
  })

  api.add('admin', declareNodeDead, async ({ params, query, record }) => {
    await nodes.requireStart(params.name, query.startedAt)
    const dead = await nodes.declareNodeDead(params.name, { force: query.force === 'true' })
    record?.({ action: 'node.declared-dead', details: { node: params.name } })
    return { status: 200, body: nodeJson(dead) }
  })

  api.add('admin', removeNode, async ({ params, query, record }) => {
    await nodes.requireStart(params.name, query.startedAt)
    await nodes.removeNode(params.name)
    record?.({ action: 'node.removed', details: { node: params.name } })
    return { status: 204 }
  })
}

function drainDetails({ name, deadline }: NodeJson) {
  return { node: name, deadline: deadline?.at, reason: deadline?.reason }
}
