import { z } from 'zod'

const resultSchema = z.object({
  requests: z.int().nonnegative(),
  durationUs: z.number().positive(),
  bytes: z.int().nonnegative(),
  p50Us: z.number(),
  p99Us: z.number(),
  errors: z.record(z.string(), z.int()),
})

/** The measurements of wrk. `bytes` includes the response headers. */
export type WrkResult = z.infer<typeof resultSchema>

/** Maximum size of the response headers, which `bodyBytes` does not include. */
const MAX_HEAD_BYTES = 2048

/**
 * Parses the output of wrk with wrk.lua. Throws if a response was an error or its length is not `bodyBytes`, because
 * fast errors would distort the result.
 */
export function parseWrk(output: string, bodyBytes: number): WrkResult {
  const [, json] = /^RESULT (.*)$/m.exec(output) ?? []
  if (json === undefined) throw new Error(`wrk printed no result: ${output.trim()}`)
  const result = resultSchema.parse(JSON.parse(json))
  const failed = Object.entries(result.errors).filter(([, count]) => count > 0)
  if (failed.length > 0) {
    throw new Error(`requests failed: ${failed.map((each) => each.join(' ')).join(', ')}`)
  }
  if (result.requests === 0) throw new Error('no request was answered')
  const bytes = result.bytes / result.requests
  if (bytes < bodyBytes || bytes > bodyBytes + MAX_HEAD_BYTES) {
    throw new Error(`an answer had ${Math.round(bytes)} bytes instead of ${bodyBytes} and a head`)
  }
  return result
}
