import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { PAM } from '../../system/linux/pam-codes.ts'
import type { Attempt, AttemptOutcome } from '../../system/pam/attempt.ts'
import { RunningAttempt, type Unfinished } from '../../system/pam/running-attempt.ts'
import { sssdOutage } from '../../system/accounts/sssd.ts'
import { type Conversation, Conversations } from './conversations.ts'
import type { PasswordSignIn, PromptAnswer, SignInStep } from './launcher.ts'
import { Semaphore } from '../../system/semaphore.ts'
import type { SignInThrottle } from './sign-in-throttle.ts'

const WRONG: readonly number[] = [PAM.authenticationFailed, PAM.userUnknown, PAM.tooManyTries]
const REFUSED: readonly number[] = [PAM.permissionDenied, PAM.accountExpired]
const MUST_CHANGE: readonly number[] = [PAM.newPasswordRequired, PAM.passwordExpired]
const WRONG_ANSWER = 'The user name, password or code is wrong.'

/**
 * Returns the error for a failed sign-in. A wrong password, an unknown account and a barred account give the same
 * error. The cause of SIGN_IN_UNAVAILABLE is for the administrator.
 */
function refusalOf(
  outcome: Exclude<AttemptOutcome, { outcome: 'signed in' }>,
  isAnswered: boolean,
): AtelierError {
  if (outcome.outcome === 'trouble') return unavailable(outcome.why)
  const { isBarred, step, code, words } = outcome
  if (isBarred || (step === 'authenticate' && WRONG.includes(code))) {
    return new AtelierError('SIGN_IN_FAILED', isAnswered ? WRONG_ANSWER : undefined)
  }
  if (MUST_CHANGE.includes(code)) return new AtelierError('PASSWORD_EXPIRED')
  // The password was correct, or the account is closed for all sign-ins.
  if (step === 'account' || REFUSED.includes(code)) return new AtelierError('ACCOUNT_REFUSED')
  return unavailable(`PAM cannot check passwords: ${words} (code ${code})`)
}

/** Mentions a stopped sssd, which PAM reports like a wrong password. The text is the same for all names. */
async function withOutage(error: AtelierError): Promise<AtelierError> {
  if (error.code !== 'SIGN_IN_FAILED' || (await sssdOutage()) === undefined) return error
  const message = `${error.message} Or your account is in a directory that does not answer at the moment.`
  return new AtelierError('SIGN_IN_FAILED', message)
}

function unavailable(why: string): AtelierError {
  return new AtelierError('SIGN_IN_UNAVAILABLE', undefined, { cause: new Error(why) })
}

export interface SignInOptions {
  readonly service: string
  /** Accounts with a smaller uid may not sign in. Root never may. */
  readonly minimumUid: number
  /** The command that runs src/system/pam/authenticate.ts. */
  readonly program: readonly string[]
  readonly throttle: SignInThrottle
  readonly log: Log
  /** The number of parallel attempts. Default 8. */
  readonly atOnce?: number
  /** How many ms an attempt may wait for its turn. Default 8 000. */
  readonly turnLimit?: number
  /** How many ms an attempt may take after that. Default 15 000. */
  readonly limit?: number
  /** How many ms a user has for each prompt. Default 180 000. */
  readonly promptLimit?: number
}

/** The maximum delay in ms that PAM's modules can request after a failed attempt. */
const MAX_DELAY = 3_000

/** Signs accounts in with PAM. Each attempt runs in its own process, which waits while the user answers a prompt. */
export class SignIn {
  readonly #options: SignInOptions
  readonly #semaphore: Semaphore
  readonly #conversations: Conversations

  constructor(options: SignInOptions) {
    this.#options = options
    this.#semaphore = new Semaphore({ atOnce: options.atOnce ?? 8 })
    this.#conversations = new Conversations({ limit: options.promptLimit ?? 180_000 })
  }

  /** Begins a sign-in. Throws like Launcher.authenticate, and TOO_MANY_REQUESTS. */
  async authenticate(ask: PasswordSignIn): Promise<SignInStep> {
    const { service, minimumUid, program, throttle, limit = 15_000 } = this.#options
    const { user, password, remoteHost, converses = false, wantsTicket = false } = ask
    // The attempt stays counted until it succeeds, because some services prompt only after a wrong password.
    throttle.begin(user)
    // PAM would ignore everything after a zero byte.
    if (user.includes('\0') || password.includes('\0')) throw new AtelierError('SIGN_IN_FAILED')
    const attempt: Attempt = { service, minimumUid, user, password, remoteHost, converses }
    const running = new RunningAttempt()
    const outcome = await this.#inTurn(() => {
      running.start(program, { ...attempt, ...(wantsTicket && { wantsTicket }) }, limit)
      return running.next()
    })
    return this.#stepOf({ user, remoteHost, running }, outcome)
  }

  /** Continues a sign-in. Throws like Launcher.answerPrompt. */
  async answerPrompt({ conversation: id, user, answer = '' }: PromptAnswer): Promise<SignInStep> {
    const conversation = this.#conversations.take(id, user)
    if (conversation === undefined) throw new AtelierError('SIGN_IN_TIMED_OUT')
    const { running, hasPrompt } = conversation
    if (answer.includes('\0')) {
      running.abandon()
      throw new AtelierError('SIGN_IN_FAILED', WRONG_ANSWER)
    }
    if (hasPrompt) running.answer(answer)
    return this.#stepOf(conversation, await running.next())
  }

  /** Ends the sign-ins that wait for their users. */
  stop(): void {
    this.#conversations.close()
  }

  async #stepOf(
    attempt: Omit<Conversation, 'hasPrompt'>,
    outcome: AttemptOutcome | Unfinished,
  ): Promise<SignInStep> {
    const { throttle, log } = this.#options
    const { user, remoteHost, running } = attempt
    if (outcome.outcome === 'unfinished') {
      const { messages, prompt } = outcome
      const wasWrong = prompt?.isRepeated ?? false
      if (wasWrong) throttle.count(user)
      return {
        conversation: this.#conversations.keep({ ...attempt, hasPrompt: prompt !== undefined }),
        messages: messages.map(({ style, text }) => ({ text, isError: style === 'error' })),
        prompt: prompt ? { text: prompt.text, isSecret: prompt.style === 'secret' } : null,
        wasWrong,
      }
    }
    if (outcome.outcome === 'signed in') {
      throttle.forgive(user)
      log.info({ user: outcome.user, remoteHost }, 'Signed in by PAM')
      return { user: outcome.user, ...(outcome.ticket && { ticket: outcome.ticket }) }
    }
    const error = refusalOf(outcome, running.isAnswered)
    if (error.code === 'SIGN_IN_UNAVAILABLE')
      log.error({ err: error.cause }, 'Users cannot sign in')
    // Without the name, because users may type their password into the wrong field.
    else log.warn({ remoteHost, outcome }, 'Sign-in refused')
    // Does not count attempts with a correct password, or those whose password was not checked.
    const isTried = 'isTried' in outcome || running.isInteractive
    const isUntried = error.code === 'SIGN_IN_UNAVAILABLE' && !isTried
    if (error.code === 'PASSWORD_EXPIRED' || isUntried) throttle.forgive(user)
    // Waits after the turn has ended, so that other attempts can run.
    if (outcome.outcome === 'refused') await delay(Math.min(outcome.failDelayMs, MAX_DELAY))
    throw await withOutage(error)
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = AbortSignal.timeout(this.#options.turnLimit ?? 8_000)
    return this.#semaphore.take(work, turn).catch((error: unknown) => {
      if (error !== turn.reason) throw error
      throw new AtelierError('TOO_MANY_REQUESTS', undefined, { cause: error })
    })
  }
}
