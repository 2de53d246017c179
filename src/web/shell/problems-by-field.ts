import { ApiError } from '../api/api.ts'

/** The problems that the server reports, by field where it names one. */
interface ProblemsByField<F extends string> {
  readonly fields: Partial<Record<F, string>>
  /** Problems without a field; null if there are none. */
  readonly rest: string | null
}

/** The labels of fields by their names in the API. A field without one gets its name in words. */
export type Labels = Readonly<Record<string, string>>

/** Matches the words with which the API's schemas refuse a length or a number. */
const OUT_OF_RANGE = /^Too (?:big|small): expected \w+ to (have|be) ([<>])=/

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
  labels: Labels = {},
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
    const [, name, reported = ''] =
      /^(?:request\.)?(?:options\.)?([a-z]\w*)[\w.]*: (.*)$/s.exec(part) ?? []
    const field = known.find((each) => each === name)
    if (field !== undefined) fields[field] = sentence(reported)
    else if (name === undefined) rest.push(part)
    else rest.push(`${labels[name] ?? toLabel(name)}: ${sentence(reported)}`)
  }
  return { fields, rest: rest.length === 0 ? null : rest.join(' ') }
}

/** Returns the message of an error, with labels in place of the API's field names. */
export function problemText(error: Error, labels?: Labels): string {
  return problemsByField(error, [], labels).rest ?? error.message
}

/** Returns a form's `onChange`, which removes the error of its last request when the user edits a field. */
export function forgetError(request: { readonly isError: boolean; reset(): void }): () => void {
  return () => {
    if (request.isError) request.reset()
  }
}

/** Converts `validSeconds` to `Valid seconds`. */
export function toLabel(name: string): string {
  return capitalized(name.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`))
}

function sentence(text: string): string {
  const plain = text
    .trim()
    .replace(OUT_OF_RANGE, (_, verb, sign) => `must ${verb} at ${sign === '<' ? 'most' : 'least'} `)
  // A text such as `bob: no account` begins with a name.
  const upper = /^\S+: /.test(plain) ? plain : capitalized(plain)
  return /[.!?]$/.test(upper) ? upper : `${upper}.`
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
