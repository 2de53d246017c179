import { createHash, randomBytes } from 'node:crypto'

/**
 * The kinds of marked texts. A `secret` is a password, `output` is what a job prints, `title` is the name of a job or a
 * session, and `login` is the name of an account.
 */
type MarkKind = 'secret' | 'output' | 'title' | 'login'

const MARK = /(?:secret|output|title|login)-p\d+-[\da-f]{8}/g
/** `secret-p` after no, one or two other bytes of a group of three. */
const SECRET_IN_BASE64 = /(?:c2VjcmV0|[\w+/]{2}NlY3JldC1w|[\w+/]{3}zZWNyZXQt)[\w+/]+/g

/** Returns a new text that names its kind and its person, and that a search finds anywhere. */
export function newMark(kind: MarkKind, person: string): string {
  return `${kind}-${person}-${randomBytes(4).toString('hex')}`
}

export function marksIn(text: string): readonly string[] {
  const decoded = (text.match(SECRET_IN_BASE64) ?? []).map((each) => Buffer.from(each, 'base64'))
  return [...new Set([text, ...decoded].join(' ').match(MARK))]
}

export function readMark(mark: string): { readonly kind: string; readonly person: string } {
  const [kind = '', person = ''] = mark.split('-')
  return { kind, person }
}

/** Returns what programs/report.sh reports in place of a value. */
export function digestOf(value: string): string {
  return createHash('sha256').update(value).digest('hex').slice(0, 12)
}
