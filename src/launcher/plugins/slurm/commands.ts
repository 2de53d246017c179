import { join } from 'node:path'
import { execa } from 'execa'
import type { Account } from '../../../system/accounts/accounts.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import { findObstacle } from './wait-reasons.ts'

/**
 * The outcome of a command. `refused` means that Slurm answered with an error, and `unreached` that the request never
 * left this server. After `unknown`, Slurm may or may not have carried out the request, so it proves nothing about a job.
 */
export type Outcome =
  | { readonly kind: 'done'; readonly stdout: string; readonly stderr: string }
  | { readonly kind: 'refused' | 'unreached' | 'unknown'; readonly message: string }

interface Ended {
  readonly exitCode?: number | undefined
  readonly timedOut: boolean
  readonly code?: string | undefined
  readonly stdout: string
  readonly stderr: string
}

/** Slurm's own messages if a request did not reach the controller, or got no answer. Sites use their words too, so they are whole. */
const NO_CONNECTION =
  /(Unable to contact slurm controller \(connect failure\)|: Connection refused)$/m
const NO_ANSWER = new RegExp(
  `(${[
    'Socket timed out on send/recv operation',
    'Zero Bytes were transmitted or received',
    'Unexpected message received',
    'Communication (connection|shutdown) failure',
    'Message (send|receive) failure',
    'Unable to contact slurm controller \\((send|receive|shutdown) failure\\)',
    'Connection (timed out|reset by peer)',
  ].join('|')})$`,
  'm',
)

/** Determines the outcome of a command from its exit code and its messages. */
export function toOutcome({ exitCode, timedOut, code, stdout, stderr }: Ended): Outcome {
  if (exitCode === 0) return { kind: 'done', stdout, stderr }
  if (timedOut) return { kind: 'unknown', message: 'The command took too long.' }
  if (code === 'ENOENT') {
    return { kind: 'refused', message: 'Its commands are not installed on this server.' }
  }
  const message = errorsOf(stderr)
  // The lines before this one may be text of the site.
  const verdict = /Batch job submission failed: .*$/.exec(stderr.trim())?.[0] ?? stderr
  if (exitCode === undefined || NO_ANSWER.test(verdict)) return { kind: 'unknown', message }
  return { kind: NO_CONNECTION.test(verdict) ? 'unreached' : 'refused', message }
}

const MAX_MESSAGE_LENGTH = 1000

/** Returns what a successful sbatch printed about its job. Its errors are about slurm.conf, which users cannot change. */
export function parseNotice(stderr: string): string {
  return errorsOf(stderr.replaceAll(/^sbatch: error: .*$/gm, ''))
}

/** Returns the errors that a command printed as one text, without the name of the command. */
function errorsOf(stderr: string): string {
  const lines = stderr
    .split('\n')
    .map((line) => line.replace(/^s[a-z]+: (error: )?(Batch job submission failed: )?/, '').trim())
    .filter((line) => line !== '' && !line.startsWith('Try "sbatch --help"'))
  // Slurm adds this line to the message of a site's own rule.
  const said = lines.length > 1 ? lines.filter((line) => line !== 'Unspecified error') : lines
  const explained = [...new Set(said)].map((line) => findObstacle(line) ?? line)
  const sentences = explained.map((line, at) =>
    at === explained.length - 1 || /[.!?:,]$/.test(line) ? line : `${line}.`,
  )
  return sentences.join(' ').slice(0, MAX_MESSAGE_LENGTH)
}

/** How many commands run at the same time. More would only wait in Slurm's controller. */
const AT_ONCE = 8
const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'
const MAX_OUTPUT_BYTES = 64 * 1_048_576

/** Where the commands are, and which cluster they talk to. */
interface CommandOptions {
  /** The directory of the commands; undefined for PATH. */
  readonly binPath: string | undefined
  /** The path of slurm.conf; undefined for Slurm's default. */
  readonly slurmConf: string | undefined
}

type SlurmCommand =
  | 'sbatch'
  | 'squeue'
  | 'scancel'
  | 'sacct'
  | 'sinfo'
  | 'srun'
  | 'scontrol'
  | 'sacctmgr'

interface RunOptions {
  readonly account?: Account | undefined
  readonly input?: string
  /** The time limit. */
  readonly seconds?: number
  readonly environment?: Readonly<Record<string, string>>
}

/** Runs Slurm's commands without a shell, each with a time limit. */
export class SlurmCommands {
  readonly #options: CommandOptions
  readonly #path: string
  readonly #ownUid: number
  readonly #semaphore = new Semaphore({ atOnce: AT_ONCE })

  /** `path` is the PATH for finding the commands. */
  constructor(options: CommandOptions & { path: string | undefined; ownUid: number }) {
    this.#options = options
    this.#path = options.path ?? DEFAULT_PATH
    this.#ownUid = options.ownUid
  }

  /** Runs one of Slurm's commands, as an account if there is one. Never throws. */
  run(command: SlurmCommand, args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return this.#semaphore.take(() => this.#run(this.path(command), args, options))
  }

  /** Returns how to run one of Slurm's commands. */
  path(command: SlurmCommand): string {
    const { binPath } = this.#options
    return binPath === undefined ? command : join(binPath, command)
  }

  async #run(
    program: string,
    args: readonly string[],
    { account, input = '', seconds = 8, environment = {} }: RunOptions,
  ): Promise<Outcome> {
    const { env, ...identity } = this.identity(account)
    return toOutcome(
      await execa(program, args, {
        ...identity,
        env: { ...env, ...environment },
        extendEnv: false,
        input,
        timeout: seconds * 1000,
        killSignal: 'SIGKILL',
        maxBuffer: MAX_OUTPUT_BYTES,
        reject: false,
      }),
    )
  }

  /** Returns the options that run a process as an account, with nothing of our own environment. */
  identity(account?: Account) {
    const { slurmConf } = this.#options
    const becomes = account !== undefined && this.#ownUid === 0
    return {
      cwd: '/',
      env: {
        PATH: this.#path,
        LC_ALL: 'C.UTF-8',
        // Seconds since 1970, because other formats lack the time zone.
        SLURM_TIME_FORMAT: '%s',
        ...(slurmConf !== undefined && { SLURM_CONF: slurmConf }),
        ...(account !== undefined && { HOME: account.home, USER: account.name }),
      },
      ...(becomes && { uid: account.uid, gid: account.gid }),
    }
  }
}
