import type { PamText } from '../linux/pam.ts'

/** A sign-in attempt, the input of src/system/pam/authenticate.ts. */
export interface Attempt {
  /** The service in /etc/pam.d. */
  readonly service: string
  readonly user: string
  readonly password: string
  /** The browser's address. */
  readonly remoteHost: string
  /** Accounts with a smaller uid may not sign in. Root never may. */
  readonly minimumUid: number
  /**
   * True if the user can answer further prompts. The program then writes each `AttemptText` to the descriptor
   * `CONVERSATION_DESCRIPTOR`, and reads each answer from it, both as lines of JSON.
   */
  readonly converses?: boolean
  /** True if the result should have the Kerberos ticket that the modules get. */
  readonly wantsTicket?: boolean
}

/** Not standard input and output, because Launchers of release 0.1.0-early.2 close the one and parse all of the other. */
export const CONVERSATION_DESCRIPTOR = 3

/** A text of PAM that the user must see. */
export interface AttemptText extends PamText {
  /** True for a prompt that was answered before, which means that the answer was wrong. */
  readonly isRepeated: boolean
}

/**
 * Returns whether a prompt asks for the account's password. Users answer all other prompts themselves, so a prompt
 * that is not recognized only makes them type the password again.
 */
export function asksForPassword({ style, text }: PamText): boolean {
  // Modules name the account after "for", and its name must not decide.
  const [wanted = ''] = text.split(' for ')
  return (
    style === 'secret' &&
    /\bpassword\b|\bfirst factor\b/i.test(wanted) &&
    !/\b(?:one.?time|[ht]?otp|code|token)\b/i.test(wanted)
  )
}

/** The result of a sign-in attempt, the output of src/system/pam/authenticate.ts. */
export type AttemptOutcome =
  | {
      readonly outcome: 'signed in'
      /** The account's name in the system's spelling. */
      readonly user: string
      /** The credential cache in base64. */
      readonly ticket?: string
    }
  | {
      readonly outcome: 'refused'
      /** True for an account that may never sign in. Its password was not checked. */
      readonly isBarred: boolean
      readonly step: 'authenticate' | 'account'
      /** A code of pam-codes.ts. */
      readonly code: number
      readonly words: string
      readonly told: readonly string[]
      /** The delay that the modules request. */
      readonly failDelayMs: number
    }
  | {
      readonly outcome: 'trouble'
      /** The reason, for the administrator. */
      readonly why: string
      /** True if the password may have been checked. */
      readonly isTried?: true
    }
