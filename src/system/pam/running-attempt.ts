import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { tryJson } from '../fallbacks.ts'
import {
  type Attempt,
  type AttemptOutcome,
  type AttemptText,
  CONVERSATION_DESCRIPTOR,
} from './attempt.ts'

/** How long PAM may work after an answer or a message. Duo waits a minute for the user's phone. */
const APPROVAL_MS = 90_000
/** How long messages wait for a prompt or a result, so that the user gets them together. */
const GATHER_MS = 1000
/** How long `next` waits during an approval, because proxies end requests that take long. */
const POLL_MS = 10_000

/** What PAM has said since the last step of an attempt that has not ended. */
export interface Unfinished {
  readonly outcome: 'unfinished'
  readonly messages: readonly AttemptText[]
  /** Undefined while PAM waits for something else, such as an approval on the user's phone. */
  readonly prompt: AttemptText | undefined
}

/** A sign-in attempt in its own process, because a PAM module may hang or crash. */
export class RunningAttempt {
  #child: ChildProcess | undefined
  #channel: Duplex | undefined
  #timeout: NodeJS.Timeout | undefined
  #messages: AttemptText[] = []
  #prompt: AttemptText | undefined
  #outcome: AttemptOutcome | undefined
  #isLate = false
  #isAnswered = false
  #isInteractive = false
  #onChange = (): void => undefined

  /** True if the user has answered a prompt. */
  get isAnswered(): boolean {
    return this.#isAnswered
  }

  /** True if PAM has had a text for the user. */
  get isInteractive(): boolean {
    return this.#isInteractive
  }

  /** Runs src/system/pam/authenticate.ts with this command. PAM has `limit` ms for its first text or its result. */
  start([program = '', ...args]: readonly string[], attempt: Attempt, limit: number): void {
    const child = spawn(program, args, {
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
      cwd: '/',
    })
    this.#child = child
    let [output, errors] = ['', '']
    child.on('error', (error) => this.#end({ outcome: 'trouble', why: String(error) }))
    // Without free descriptors, there are no streams.
    if (child.pid === undefined) return
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text))
    // Programs that a module has started may keep the streams open.
    child.on('exit', () => this.#isLate && this.#end(trouble('PAM took too long to respond.')))
    child.on('close', () => this.#end(readOutcome(output, errors)))
    // The result reports a program that has ended early.
    child.stdin.on('error', () => undefined).end(JSON.stringify(attempt))
    this.#channel = child.stdio[CONVERSATION_DESCRIPTOR] as Duplex
    this.#channel.on('error', () => undefined)
    createInterface({ input: this.#channel })
      .on('error', () => undefined)
      .on('line', (line) => this.#receive(line))
    this.#allow(limit)
  }

  /** Waits for the result, the next prompt, or messages that the user should see now. */
  async next(): Promise<AttemptOutcome | Unfinished> {
    const timers: NodeJS.Timeout[] = []
    await new Promise<void>((resolve) => {
      if (this.#isInteractive) timers.push(setTimeout(resolve, POLL_MS))
      this.#onChange = () => {
        if (this.#outcome !== undefined || this.#prompt !== undefined) resolve()
        else if (this.#messages.length > 0) timers.push(setTimeout(resolve, GATHER_MS))
      }
      this.#onChange()
    })
    this.#onChange = () => undefined
    for (const timer of timers) clearTimeout(timer)
    const messages = this.#messages.splice(0)
    return this.#outcome ?? { outcome: 'unfinished', messages, prompt: this.#prompt }
  }

  /** Answers the prompt that `next` has returned. */
  answer(text: string): void {
    this.#prompt = undefined
    this.#isAnswered = true
    this.#channel?.write(`${JSON.stringify(text)}\n`)
    this.#allow(APPROVAL_MS)
  }

  /** Ends the attempt without an answer to PAM, so that pam_faillock counts no failure. */
  abandon(): void {
    this.#child?.kill('SIGKILL')
  }

  #receive(line: string): void {
    const said = tryJson(line) as AttemptText | undefined
    if (said === undefined) return this.abandon()
    this.#isInteractive = true
    if (said.style === 'secret' || said.style === 'visible') {
      this.#prompt = said
      clearTimeout(this.#timeout)
    } else {
      this.#messages.push(said)
      this.#allow(APPROVAL_MS)
    }
    this.#onChange()
  }

  #allow(ms: number): void {
    clearTimeout(this.#timeout)
    if (this.#outcome !== undefined) return
    this.#timeout = setTimeout(() => {
      this.#isLate = true
      const isKilled = this.#child?.kill('SIGKILL')
      if (!isKilled) this.#end(trouble('PAM took too long to respond.'))
    }, ms)
  }

  #end(outcome: AttemptOutcome): void {
    clearTimeout(this.#timeout)
    this.#outcome ??= outcome
    this.#onChange()
  }
}

function readOutcome(output: string, errors: string): AttemptOutcome {
  return (
    (tryJson(output) as AttemptOutcome | undefined) ??
    trouble(`The program that calls PAM returned no result. ${errors}`.trim())
  )
}

function trouble(why: string): AttemptOutcome {
  return { outcome: 'trouble', why }
}
