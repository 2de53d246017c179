import { z } from 'zod'
import { ERRORS, type ErrorCode } from '../errors.ts'
import { trueOrMissing } from './response-fields.ts'
import type { JsonSchema } from './json-schemas.ts'
import type { AddedOperation } from './operation.ts'

export const errorSchema = z
  .object({
    error: z.object({
      // Not an enumeration: generated clients would fail on a code that a later version adds.
      code: z.string().describe('For programs. Each response describes its codes.'),
      message: z.string().describe('For people: what happened and what to do.'),
      pending: trueOrMissing.describe(
        'True while the server is starting what the request needs. Repeat the request.',
      ),
    }),
  })
  .meta({ id: 'Error', description: 'An error.' })

/**
 * Lists the errors that an operation can return: its own, and those of authentication and input
 * validation.
 */
export function errorsOf(operation: AddedOperation): readonly ErrorCode[] {
  const { scope, params, query, headers, body, errors = [], administrators } = operation
  const known: ErrorCode[] =
    scope === null
      ? []
      : [
          'NOT_SIGNED_IN',
          'TOKEN_INVALID',
          'ACCOUNT_REFUSED',
          'FORBIDDEN_SCOPE',
          ...(administrators ? (['ADMINISTRATORS_ONLY'] as const) : []),
          ...(administrators || operation.ownPagesOnly ? (['OWN_PAGES_ONLY'] as const) : []),
          ...(operation.needsTerms
            ? (['TERMS_NOT_ACCEPTED', 'DATABASE_UNAVAILABLE'] as const)
            : []),
          'TOO_MANY_REQUESTS',
          'NAME_SERVICE_UNAVAILABLE',
        ]
  const checked: ErrorCode[] = params || query || headers || body ? ['BAD_REQUEST'] : []
  const sent: ErrorCode[] = operation.method === 'get' ? [] : ['BAD_REQUEST', 'REQUEST_TOO_LARGE']
  const always: ErrorCode[] = [
    'FOREIGN_ORIGIN',
    'HEADERS_TOO_LARGE',
    'INTERNAL',
    'DATABASE_UNAVAILABLE',
  ]
  return [...new Set([...checked, ...sent, ...known, ...errors, ...always])]
}

/** Groups errors by HTTP status for the OpenAPI document. */
export function errorResponses(errors: readonly ErrorCode[]): JsonSchema {
  const statuses = [...new Set(errors.map((code) => ERRORS[code].status))]
  return Object.fromEntries(
    statuses.map((status) => [
      status,
      errorResponse(errors.filter((code) => ERRORS[code].status === status)),
    ]),
  )
}

// All errors share one schema, so that generated clients have one type for them.
function errorResponse(errors: readonly ErrorCode[]): JsonSchema {
  return {
    description: errors.map((code) => `${code}: ${ERRORS[code].message}`).join('\n'),
    content: { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } },
    'x-codes': errors,
  }
}
