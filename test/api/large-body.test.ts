import assert from 'node:assert/strict'
import t from 'tap'
import { z } from 'zod'
import { jobBody } from '../../src/api/jobs/job-bodies.ts'
import { checkLargeBody } from '../../src/api/large-body.ts'
import { errorMessage, parseInput } from '../../src/errors.ts'
import { fc, runs } from '../fixtures/properties.ts'

const listOf = <T>(length: number, element: T) => Array.from({ length }, () => element)
const objectOf = (size: number, prefix: string, value: unknown) =>
  Object.fromEntries(Array.from({ length: size }, (_, index) => [prefix + index, value]))

function refusalOf(check: () => unknown): string {
  try {
    check()
    return ''
  } catch (error) {
    return errorMessage(error)
  }
}

t.test('the search for problems stops after the first ones, wherever they are', async (t) => {
  let checks = 0
  const cell = z.string().refine((text) => ++checks > 0 && text === 'good', 'must be good')
  const schema = z.strictObject({
    rows: z.array(z.array(cell).max(100)).max(10_000).optional(),
    values: z.record(z.string(), cell).nullable().default({}),
    words: z
      .array(cell)
      .transform((words) => words.join())
      .optional(),
  })
  for (const [body, first] of [
    [{ rows: listOf(10_000, listOf(100, 'bad')) }, 'rows.0.0'],
    [{ values: objectOf(10_000, 'a', 'bad') }, 'values.a0'],
    [{ words: [...listOf(50, 'good'), ...listOf(10_000, 'bad')] }, 'words.50'],
  ] as const) {
    checks = 0
    const message = refusalOf(() => checkLargeBody(schema, body))
    t.match(message, new RegExp(`^${first}: must be good; .* The request has more problems.$`))
    t.ok(checks <= 100, `${checks} checks`)
  }
})

t.test('a job with too many variables or arguments is refused with the limit', async (t) => {
  const refusal = (body: object) => refusalOf(() => checkLargeBody(jobBody, body))
  t.equal(
    refusal({ environment: objectOf(60_000, '-', 1) }),
    'environment: Too big: expected object to have <=10000 keys.',
  )
  t.equal(
    refusal({ args: listOf(60_000, 1) }),
    'args: Too big: expected array to have <=1000 items.',
  )
  t.equal(refusal({ args: listOf(1000, ''), environment: objectOf(10_000, 'a', '') }), '')
})

t.test('a large body is refused only for problems that its schema finds', async (t) => {
  const value = fc.constantFrom('text', '', '\0', 1, null, ['text'])
  const size = fc.integer({ min: 150, max: 300 })
  const anyBody = fc.record(
    {
      name: value,
      args: fc.tuple(size, value).map(([length, last]) => [...listOf(length, 'text'), last]),
      environment: fc
        .tuple(size, fc.constantFrom('b', '-', '1'), value)
        .map(([length, key, last]) => ({ ...objectOf(length, 'a', ''), [key]: last })),
    },
    { requiredKeys: ['args'] },
  )
  const property = fc.property(anyBody, (body) => {
    const early = refusalOf(() => checkLargeBody(jobBody, body))
    if (early === '') return
    assert.equal(
      early,
      refusalOf(() => parseInput(jobBody, body)),
    )
  })
  await t.resolves(fc.assert(property, { numRuns: runs(100) }))
})

t.test('an error is short, however many or long the invalid keys are', async (t) => {
  for (const body of [
    { environment: objectOf(1000, '-', '') },
    { environment: { ['-'.repeat(100_000)]: '' } },
    objectOf(5000, 'unknown', ''),
  ]) {
    const { length } = refusalOf(() => parseInput(jobBody, body))
    t.ok(length > 0 && length < 2100, `${length} characters`)
  }
})
