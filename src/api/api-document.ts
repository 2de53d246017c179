import type { z } from 'zod'
import { SCOPES } from '../auth/api-token.ts'
import { errorSchema, errorsOf, errorResponses } from './error-responses.ts'
import { JsonSchemas, type JsonSchema } from './json-schemas.ts'
import type { AddedOperation, ResponseShape, Fields } from './operation.ts'
import { isOptional } from './api.ts'

/** The groups of operations in generated clients, with the first segments of their paths. */
const TAGS = [
  [
    'Sessions',
    'IDE sessions.',
    'sessions session-choices ssh-hosts ides apps versions profiles limits gpus projects shared-apps',
  ],
  [
    'Jobs',
    'Jobs, sweeps, schedules, webhooks and mail.',
    'jobs job-choices sweeps schedules schedule-paths webhook-secret mail',
  ],
  ['Files', 'The files of your account, and team folders.', 'files teams'],
  ['Publications', 'Documents and apps at lasting addresses.', 'publications'],
  [
    'Account',
    'Signing in, the terms of use, and the API tokens.',
    'sign-in sign-out me site tokens client credentials secrets group-secrets',
  ],
  ['Activity', 'Events, history, notices and the audit log.', 'events history notices audit'],
  [
    'Administration',
    'Users, nodes, Launcher, images, dashboard and usage.',
    'users real-names nodes launcher images dashboard usage',
  ],
  ['Document', 'This document.', 'openapi.json'],
] as const

/** Facts about this server that the OpenAPI document contains. */
interface ServerFacts {
  readonly version: string
  readonly cookieName: string
}

/**
 * Builds the OpenAPI 3.1 document of the given operations (https://spec.openapis.org/oas/v3.1.1).
 */
export function apiDocument(
  operations: readonly AddedOperation[],
  { version, cookieName }: ServerFacts,
) {
  const schemas = new JsonSchemas()
  schemas.of(errorSchema)
  const paths: Record<string, Record<string, unknown>> = {}
  for (const operation of operations) {
    const path = (paths[operation.path] ??= {})
    path[operation.method] = describe(operation, schemas)
  }
  return {
    openapi: '3.1.1',
    info: {
      title: 'Atelier',
      version,
      description:
        'Manage Jupyter, VS Code and RStudio sessions and jobs. Requests and responses are JSON; an error has a code and a message.',
    },
    servers: [{ url: '/api/v1' }],
    tags: TAGS.map(([name, text]) => ({ name, description: text })),
    paths,
    components: {
      schemas: schemas.components,
      securitySchemes: {
        signIn: {
          type: 'apiKey',
          in: 'cookie',
          name: cookieName,
          description: 'The cookie of a signed-in browser. It has every scope.',
        },
        accessToken: {
          type: 'http',
          scheme: 'bearer',
          description: `An API token with one or more of the scopes ${SCOPES.join(', ')}.`,
        },
      },
    },
  }
}

function describe(operation: AddedOperation, schemas: JsonSchemas): JsonSchema {
  const { id, summary, description, scope, params, query, headers, body, upload } = operation
  const byRole = operation.right
    ? ` Roles with the right \`${operation.right}\` can use it on their users.`
    : ''
  const owner = operation.fromSessions ? 'session' : operation.fromJobs && 'job'
  const other = owner ? `, or the token of a ${owner}` : ''
  const needs =
    scope === null ? 'No sign-in required.' : `Requires the scope \`${scope}\`${other}.${byRole}`
  const parameters = [
    ...parametersOf('path', params, schemas),
    ...parametersOf('query', query, schemas),
    ...parametersOf('header', headers, schemas),
  ]
  return {
    operationId: id,
    tags: tagsOf(operation.path),
    summary,
    description: description === undefined ? needs : `${description} ${needs}`,
    security: scope === null ? [] : [{ signIn: [] }, { accessToken: [scope] }],
    ...(parameters.length > 0 && { parameters }),
    ...(body && { requestBody: { required: !isOptional(body), content: json(body, schemas) } }),
    ...(upload !== undefined && { requestBody: uploadBody(upload) }),
    responses: { ...answersOf(operation, schemas), ...errorResponses(errorsOf(operation)) },
  }
}

function tagsOf(path: string): readonly string[] {
  const first = path.split('/')[1] ?? ''
  return TAGS.filter(([, , paths]) => paths.split(' ').includes(first)).map(([name]) => name)
}

function parametersOf(
  place: 'path' | 'query' | 'header',
  fields: Fields = {},
  schemas: JsonSchemas,
): readonly JsonSchema[] {
  return Object.entries(fields).map(([name, field]) => {
    const { description, ...schema } = schemas.of(field)
    return {
      name,
      in: place,
      required: place === 'path' || !field.safeParse(undefined).success,
      ...(description !== undefined && { description }),
      // Lists are comma-separated.
      ...(schema['type'] === 'array' && { style: 'form', explode: false }),
      schema,
    }
  })
}

function answersOf(operation: AddedOperation, schemas: JsonSchemas): JsonSchema {
  if ('events' in operation) {
    const events = Object.entries(operation.events).map(([name, schema]) => [
      name,
      schemas.of(schema),
    ])
    const content = {
      // OpenAPI 3.1 cannot describe the events of a stream, so an extension lists their schemas by
      // name.
      'text/event-stream': {
        schema: { type: 'string' },
        'x-events': Object.fromEntries(events),
      },
    }
    return { 200: { description: 'Server-sent events, each with JSON as its data.', content } }
  }
  const answers = Object.entries(operation.responses).map(([status, answer]) => [
    status,
    answerOf(answer, schemas),
  ])
  return Object.fromEntries(answers)
}

function answerOf({ description, headers = {}, body, texts }: ResponseShape, schemas: JsonSchemas) {
  const described = Object.entries(headers).map(([name, text]) => [
    name,
    { description: text, schema: { type: 'string' } },
  ])
  return {
    description,
    ...(described.length > 0 && { headers: Object.fromEntries(described) }),
    ...((body ?? texts) && {
      content: { ...(body && json(body, schemas)), ...textContent(texts) },
    }),
  }
}

function textContent(texts: ResponseShape['texts'] = {}): JsonSchema {
  const entries = Object.entries(texts).map(([type, description]) => [
    type,
    { schema: { type: 'string', description } },
  ])
  return Object.fromEntries(entries)
}

function uploadBody(description: string): JsonSchema {
  return { description, required: true, content: { 'application/octet-stream': {} } }
}

function json(schema: z.ZodType, schemas: JsonSchemas): JsonSchema {
  return { 'application/json': { schema: schemas.of(schema) } }
}
