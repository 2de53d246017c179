import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process'
import type { Readable } from 'node:stream'
import { execa } from 'execa'
import { Semaphore } from '../../../../system/semaphore.ts'
import {
  type Account,
  type Command,
  Refusal,
  type RunOptions,
  type RunResult,
} from '../batch-system.ts'
import { SilentHomes } from './silent-homes.ts'

const AT_ONCE = 8
/** How long `runPatiently` waits for a home. */
const PATIENT_SECONDS = 600
const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'
const MAX_OUTPUT_BYTES = 64 * 1_048_576

/** Runs programs as accounts, a few at a time, without a shell and with nothing of our own environment but PATH. */
export class AccountCommands {
  readonly #path: string
  readonly #ownUid: number
  readonly #semaphore = new Semaphore({ atOnce: AT_ONCE })
  readonly #silent: SilentHomes | undefined
  readonly #semaphoresOfHomes = new Map<string, Semaphore>()

  /** With `inHomes`, the programs work in the homes of their accounts, and fail at once while a home does not respond. */
  constructor(options: { path: string | undefined; ownUid: number; inHomes?: boolean }) {
    const { path, ownUid, inHomes = false } = options
    this.#silent = inHomes ? new SilentHomes((...args) => this.#probe(...args)) : undefined
    this.#path = path ?? DEFAULT_PATH
    this.#ownUid = ownUid
  }

  /** Runs a program to its end. Throws if it has no exit code, and a Refusal if it is not installed. */
  run(words: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const { account } = options
    return this.#semaphore.take(async () => {
      if (account && this.#silent?.has(account))
        throw new Error(`${account.home} does not respond.`)
      return this.#run(words, options)
    })
  }

  /** Like `run`, but waits minutes for a slow home. Meanwhile only other such programs in the same home have to wait. */
  runPatiently(words: readonly string[], account: Account, input: string): Promise<RunResult> {
    const semaphore =
      this.#semaphoresOfHomes.get(account.home) ?? new Semaphore({ atOnce: AT_ONCE })
    this.#semaphoresOfHomes.set(account.home, semaphore)
    return semaphore.take(() => this.#run(words, { account, input, seconds: PATIENT_SECONDS }))
  }

  async #run(words: readonly string[], options: RunOptions): Promise<RunResult> {
    const { account, environment, input = '', seconds = 15 } = options
    const { program, args, env } = this.#invocation({ words, environment }, account)
    const { exitCode, stdout, stderr, timedOut, code } = await execa(program, args, {
      cwd: '/',
      env,
      extendEnv: false,
      input,
      timeout: seconds * 1000,
      killSignal: 'SIGKILL',
      maxBuffer: MAX_OUTPUT_BYTES,
      reject: false,
    })
    if (account && timedOut) this.#silent?.add(account)
    const [name] = words
    if (code === 'ENOENT' || (exitCode === 127 && stderr.startsWith('setpriv: '))) {
      throw new Refusal(`The program ${name} is not installed on this server.`)
    }
    if (exitCode !== undefined) return { exitCode, stdout, stderr }
    throw new Error(timedOut ? `${name} took more than ${seconds} s.` : `${name} was interrupted.`)
  }

  /** Starts a program whose output is a stream. */
  start(command: Command, account: Account): ChildProcessByStdio<null, Readable, null> {
    const { program, args, env } = this.#invocation(command, account)
    return spawn(program, args, { cwd: '/', env, stdio: ['ignore', 'pipe', 'ignore'] })
  }

  #probe(command: Command, account: Account): ChildProcess {
    const { program, args, env } = this.#invocation(command, account)
    const probe = spawn(program, args, { cwd: '/', env, stdio: 'ignore' })
    probe.unref()
    return probe
  }

  #invocation({ words, environment }: Command, account: Account | undefined) {
    // Node's own options would drop the secondary groups, which may be the only way to a home.
    const become =
      account !== undefined && this.#ownUid === 0
        ? ['setpriv', `--reuid=${account.uid}`, `--regid=${account.gid}`, '--init-groups', '--']
        : []
    const [program = '', ...args] = [...become, ...words]
    const own = account && { HOME: account.home, USER: account.name }
    return { program, args, env: { PATH: this.#path, LC_ALL: 'C.UTF-8', ...own, ...environment } }
  }
}
