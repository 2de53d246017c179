/** The enhanced status codes (RFC 3463) for an address that does not exist, is malformed or has moved. 5.1.10 is Exchange's. */
const UNKNOWN_RECIPIENT = new Set(['5.1.1', '5.1.3', '5.1.6', '5.1.10'])
/** The enhanced status codes for a mail that exceeds the limit of the mailbox or of the server. */
const TOO_LARGE = new Set(['5.2.3', '5.3.4'])
/** The enhanced status codes with which Microsoft 365 refuses a sign-in by password. */
const NO_PASSWORDS = new Set(['5.7.30', '5.7.139'])

/** What nodemailer adds to an error: the server's response, and the command that the server refused. */
export interface Refusal {
  readonly response?: string | undefined
  readonly command?: string | undefined
}

/**
 * Returns why no retry can deliver a mail; undefined if the cause may be a mistake of the site or an outage. The plain status
 * and the text prove nothing: servers refuse a client or a sender at RCPT TO with 550 too, and may call a sender "unknown".
 */
export function finalCause({
  response = '',
  command,
}: Refusal): 'unknown recipient' | 'too large' | undefined {
  const code = parseEnhancedStatus(response)
  if (code === undefined)
    return command === 'DATA' && response.startsWith('552') ? 'too large' : undefined
  if (TOO_LARGE.has(code)) return 'too large'
  const knowsRecipient = command === 'RCPT TO' || command === 'DATA'
  return knowsRecipient && UNKNOWN_RECIPIENT.has(code) ? 'unknown recipient' : undefined
}

/** Returns what an administrator can do, if the server's response does not say it. */
export function adviceFor({ response = '' }: Refusal): string | undefined {
  if (!NO_PASSWORDS.has(parseEnhancedStatus(response) ?? '')) return undefined
  return 'Microsoft 365 responds like this if sign-in by password is turned off, and Atelier cannot sign in with OAuth. An administrator can send through a relay instead: see "Microsoft 365" in docs/administrators/mail.md.'
}

function parseEnhancedStatus(response: string): string | undefined {
  return /^5\d\d[ -](5\.\d{1,3}\.\d{1,3})(?!\S)/.exec(response)?.[1]
}
