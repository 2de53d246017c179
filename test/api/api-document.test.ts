import { execFileSync } from 'node:child_process'
import t from 'tap'
import { apiDocument } from '../../src/api/api-document.ts'
import { SCOPES } from '../../src/auth/api-token.ts'
import {
  ApiContract,
  type ApiDocument,
  operationsOf,
  type Schema,
} from '../fixtures/clients/api-document.ts'
import { unstartedNode } from '../fixtures/unstarted-node.ts'

const { operations } = unstartedNode().control.api
const text = JSON.stringify(apiDocument(operations, { version: '1', cookieName: 'c' }))
const document = JSON.parse(text) as ApiDocument & { readonly tags: readonly { name: string }[] }

/** All objects in the document. */
function* objectsIn(value: unknown): Generator<Schema> {
  if (typeof value !== 'object' || value === null) return
  if (!Array.isArray(value)) yield value as Schema
  for (const part of Object.values(value)) yield* objectsIn(part)
}

/** The fields of a named schema. */
function fieldsOf(name: string): Readonly<Record<string, Schema>> {
  const { properties = {} } = document.components.schemas[name] ?? {}
  return properties as Readonly<Record<string, Schema>>
}

t.test('the document of the API is valid', async (t) => {
  t.strictSame(new ApiContract(document).formProblems(), [])
})

t.test('Python accepts every pattern', async (t) => {
  const patterns = [...objectsIn(document)]
    .map(({ pattern }) => pattern)
    .filter((pattern) => typeof pattern === 'string')
  t.ok(patterns.length > 10)
  const program = 'import json, re, sys; [re.compile(each) for each in json.load(sys.stdin)]'
  execFileSync('python3', ['-c', program], { input: JSON.stringify(patterns) })
})

t.test('each operation belongs to one group of a generated client', async (t) => {
  const groups = new Set(document.tags.map(({ name }) => name))
  for (const { operation } of operationsOf(document)) {
    t.equal(operation.tags.length, 1, operation.operationId)
    t.ok(groups.has(operation.tags[0] ?? ''), operation.operationId)
  }
})

t.test('generated clients require no field that has a default', async (t) => {
  const fields = [...objectsIn(document)].flatMap(({ properties }) =>
    Object.entries(properties ?? {}),
  )
  const isField = (field: unknown) => typeof field === 'object' && field !== null
  t.strictSame(
    fields.filter(([, field]) => isField(field) && 'default' in field),
    [],
  )
  const { enabled, request } = fieldsOf('CreateSchedule')
  t.match(enabled, { description: /Default: true\.$/ })
  t.strictSame(request, { $ref: '#/components/schemas/SubmitJob' })
})

t.test('a job runs either a script or a command', async (t) => {
  const { schemas } = document.components
  t.strictSame(schemas['SubmitJob']?.['oneOf'], [
    { $ref: '#/components/schemas/SubmitScript' },
    { $ref: '#/components/schemas/SubmitCommand' },
  ])
  t.strictSame(schemas['SubmitScript']?.['required'], ['script'])
  t.strictSame(schemas['SubmitCommand']?.['required'], ['command'])
})

t.test('the scopes of a token are all explained', async (t) => {
  const { scopes } = fieldsOf('CreateToken')
  for (const scope of SCOPES) t.match(scopes?.['description'], `${scope}: `)
})

t.test('errors of jobs do not mention only sessions', async (t) => {
  for (const { path, operation } of operationsOf(document)) {
    if (!/^\/(jobs|schedules)/.test(path)) continue
    for (const { description } of Object.values(operation.responses)) {
      t.notMatch(description, /\b(this|the) session\b(?! or job)/i, operation.operationId)
    }
  }
})
