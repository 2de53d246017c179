import { CommandFailure } from '../failure.ts'

const BEGIN = '# Begin of Atelier'
const END = '# End of Atelier'
const BLOCK = new RegExp(`^${BEGIN}.*\\r?\\n[^]*?^${END}.*(\\r?\\n|$)`, 'm')
const UTF8_MARK = '\xef\xbb\xbf'

/** The part of the block for one server. */
export interface ServerHosts {
  /** The ending of its host names. */
  readonly suffix: string
  /** The labels of its sessions. Editors list no patterns, and some only the first host of a line. */
  readonly labels: readonly string[]
  readonly settings: readonly string[]
}

export function configBlock(servers: readonly ServerHosts[]): string {
  // The shortest ending also matches the hosts of the other servers.
  const ordered = servers.toSorted((a, b) => b.suffix.length - a.suffix.length)
  return [
    `${BEGIN}. "atelier ssh-config" replaces these lines.`,
    ...ordered.flatMap(({ suffix, labels, settings }) => [
      ...[...labels, '*'].map((label) => `Host ${label}${suffix}`),
      ...settings.map((line) => `  ${line}`),
    ]),
    // Otherwise, the user's first lines would only apply to sessions.
    'Host *',
    END,
    '',
  ].join('\n')
}

/**
 * Returns the content of a configuration with this block instead of an earlier one, or without one if `block` is empty.
 * A first block goes to the top, because ssh takes the first value of each setting. All other bytes stay.
 */
export function withBlock(content: Buffer, block: string, file: string): Buffer {
  const refuse = (why: string) => new CommandFailure('SSH_CONFIG', `${file} ${why}`)
  if (content.includes(0)) throw refuse('is saved as UTF-16. Save it as UTF-8, which ssh needs.')
  const whole = content.toString('latin1')
  const mark = whole.startsWith(UTF8_MARK) ? UTF8_MARK : ''
  const text = whole.slice(mark.length)
  const marks = text.match(new RegExp(`^(${BEGIN}|${END})`, 'gm'))?.join() ?? ''
  if (marks !== '' && marks !== `${BEGIN},${END}`)
    throw refuse(`must have one line "${BEGIN}" before one line "${END}", or neither of them.`)
  const lines = text.includes('\r\n') ? block.replaceAll('\n', '\r\n') : block
  const bytes = Buffer.from(lines).toString('latin1')
  const changed = marks === '' ? bytes + text : text.replace(BLOCK, () => bytes)
  return Buffer.from(mark + changed, 'latin1')
}
