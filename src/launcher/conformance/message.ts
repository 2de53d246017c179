import { z } from 'zod'
import { NotSupported, CheckFailure } from './verdict.ts'
import { PLUGIN_ERROR } from '../service/plugin-error.ts'
import { RESPONSE } from '../service/protocol.ts'

export const message = z.looseObject({
  messageType: z.int(),
  requestId: z.int().nonnegative(),
  responseId: z.int().nonnegative().optional(),
  sequences: z
    .array(z.looseObject({ requestId: z.int().nonnegative(), seqId: z.int().optional() }))
    .nullish(),
})

/** Any message from a plugin. Only these fields are validated. */
export type Message = z.infer<typeof message>

/** A request without its id. */
export interface ConformanceRequest {
  readonly messageType: number
  readonly [field: string]: unknown
}

const error = z.looseObject({ errorCode: z.int(), errorMessage: z.string().default('') })

/** Returns the error in a message, if it is an error. Throws CheckFailure for an error without a code. */
export function errorIn(answer: Message): z.infer<typeof error> | undefined {
  if (answer.messageType !== RESPONSE.error) return undefined
  return parsed(error, answer, 'an error')
}

/**
 * Validates a message with `schema`. Throws CheckFailure if it is not `what`, and NotSupported if the plugin reports
 * that.
 */
export function parseResponse<S extends z.ZodType>(
  answer: Message,
  schema: S,
  what: string,
): z.output<S> {
  const failure = errorIn(answer)
  if (failure === undefined) return parsed(schema, answer, what)
  const said = `error ${failure.errorCode}, “${failure.errorMessage}”`
  if (failure.errorCode !== PLUGIN_ERROR.notSupported) {
    throw new CheckFailure(`Expected ${what}, but got ${said}.`)
  }
  throw new NotSupported(`The plugin returned ${said}.`)
}

/** Throws CheckFailure unless the message is an error with one of these codes. */
export function expectError(answer: Message, codes: readonly number[], what: string): void {
  const failure = errorIn(answer)
  const wanted = codes.length === 1 ? `error ${codes[0]}` : `error ${codes.join(' or ')}`
  if (failure === undefined) {
    throw new CheckFailure(
      `Expected ${wanted} in response to ${what}, but got message type ${answer.messageType}.`,
    )
  }
  if (codes.includes(failure.errorCode)) return
  const said = `${failure.errorCode}, “${failure.errorMessage}”`
  throw new CheckFailure(`Expected ${wanted} in response to ${what}, but got error ${said}.`)
}

function parsed<S extends z.ZodType>(schema: S, content: Message, what: string): z.output<S> {
  const result = schema.safeParse(content)
  if (result.success) return result.data
  const problems = z.prettifyError(result.error).replaceAll('\n', '\n    ')
  throw new CheckFailure(`Expected ${what}, but the response is invalid:\n    ${problems}`)
}
