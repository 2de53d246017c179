import { ApiError } from '../api/api.ts'

/** The problems that the server reports, by field where it names one. */
interface ProblemsByField<F extends string> {
  readonly fields: Partial<Record<F, string>>
  /** Problems without a field; null if there are none. */
  readonly rest: string | null
}

/** The fields that error codes refer to. */
const OF_CODE: Readonly<Record<string, string>> = {
  COMMAND_UNKNOWN: 'command',
  PROFILE_UNKNOWN: 'profile',
  CLUSTER_UNKNOWN: 'cluster',
}

/**
 * Assigns the parts of an error message to the fields they name. The server writes `args.0: too long; webhook: no address.`,
 * and may put `request.` or `options.` before a field.
 */
export function problemsByField<F extends string>(
  error: Error | null,
  known: readonly F[],
): ProblemsByField<F> {
  if (error === null) return { fields: {}, rest: null }
  const code = error instanceof ApiError ? error.code : ''
  const ofCode = known.find((field) => field === OF_CODE[code])
  if (ofCode !== undefined) {
    const fields: Partial<Record<F, string>> = {}
    fields[ofCode] = error.message
    return { fields, rest: null }
  }
  if (code !== 'BAD_REQUEST') return { fields: {}, rest: error.message }
  const fields: Partial<Record<F, string>> = {}
  const rest: string[] = []
  for (const part of error.message.split(/; (?=[\w.]+: )/)) {
    const [, path = '', reported = ''] =
      /^(?:request\.)?(?:options\.)?([\w.]+): (.*)$/s.exec(part) ?? []
    const field = known.find((each) => each === path.split('.')[0])
    if (field === undefined) rest.push(part)
    else fields[field] = sentence(reported)
  }
  return { fields, rest: rest.length === 0 ? null : rest.join('; ') }
}

function sentence(text: string): string {
  const trimmed = text.trim()
  const upper = trimmed.charAt(0).toUpperCase() + trimmed.slice(1)
  return /[.!?]$/.test(upper) ? upper : `${upper}.`
}
