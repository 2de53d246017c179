import { once } from 'node:events'
import type { Readable } from 'node:stream'
import { execa } from 'execa'
import type { Member } from '../../cluster/index.ts'
import type { Config } from '../config.ts'
import { sendSignal } from '../system/send-signal.ts'

/**
 * Returns the configured placement strategy. With `custom`, a program chooses the node, and the
 * node with the fewest sessions is the fallback.
 */
export function configuredPlacement(config: Pick<Config, 'placement'>): {
  readonly strategy: Exclude<Config['placement']['strategy'], 'custom'>
  readonly program: PlacementProgram | undefined
} {
  const { strategy, program, timeout_seconds: seconds } = config.placement
  if (strategy !== 'custom') return { strategy, program: undefined }
  return {
    strategy: 'sessions',
    program:
      program === undefined
        ? undefined
        : new PlacementProgram({ program, timeout: seconds * 1000 }),
  }
}

const MOST_OUTPUT = 64 * 1024

/** Runs the administrator's program that chooses the node for a new session. */
export class PlacementProgram {
  readonly #parts

  constructor(options: {
    /** Absolute path of the program. */
    readonly program: string
    /** Timeout in ms. */
    readonly timeout: number
  }) {
    this.#parts = options
  }

  /**
   * Returns the name of the candidate that the program prints. Throws an Error with a printable
   * message if the program fails or its output is invalid. Kills the program's whole process group
   * at the end.
   */
  async choose(user: string, candidates: readonly Member[]): Promise<string> {
    return readChoice(await this.#run(placementEnvironment(user, candidates)), candidates)
  }

  async #run(environment: Readonly<Record<string, string>>): Promise<string> {
    const child = execa(this.#parts.program, [], {
      cwd: '/',
      env: environment,
      extendEnv: false,
      stdin: 'ignore',
      // A separate process group can be killed as a whole.
      detached: true,
      buffer: false,
      reject: false,
    })
    let exited = false
    // Remaining child processes would keep the output open, and we would wait for its end.
    child.once('exit', () => {
      exited = true
      killGroup(child.pid)
    })
    const stopped = new AbortController()
    const stop = (problem: string) => {
      // After the exit, the system may reuse the process id.
      if (!exited) killGroup(child.pid)
      // Processes that left the group or cannot be killed may still hold the other ends of the
      // pipes.
      child.stdout.destroy()
      child.stderr.destroy()
      stopped.abort(new Error(problem))
    }
    const tooMuch = () => stop('wrote more than 64 KiB')
    const output = collect(child.stdout, tooMuch)
    const complaints = collect(child.stderr, tooMuch)
    const late = () => stop(`took longer than ${this.#parts.timeout / 1000} s`)
    const timer = setTimeout(late, this.#parts.timeout)
    await Promise.race([child, once(stopped.signal, 'abort')])
    clearTimeout(timer)
    stopped.signal.throwIfAborted()
    const { exitCode, signal, failed, code } = await child
    if (exitCode === undefined && signal === undefined) {
      throw new Error(`cannot run (${code ?? 'unknown'})`)
    }
    if (failed) throw new Error(`ended with ${exitCode ?? signal}${lastLine(complaints())}`)
    return output()
  }
}

/**
 * Collects the output of a stream and returns a function that reads it. Calls `tooMuch` above the
 * limit.
 */
function collect(stream: Readable, tooMuch: () => void): () => string {
  const chunks: Buffer[] = []
  let size = 0
  stream.on('data', (chunk: Buffer) => {
    size += chunk.length
    if (size > MOST_OUTPUT) tooMuch()
    else chunks.push(chunk)
  })
  return () => Buffer.concat(chunks).toString()
}

function lastLine(stderr: string): string {
  const line = stderr.trimEnd().split('\n').at(-1)
  return line === undefined || line === '' ? '' : `: ${printable(line)}`
}

function killGroup(pid: number | undefined): void {
  if (pid !== undefined) sendSignal(-pid, 'SIGKILL')
}

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const LONGEST_SHOWN = 80

/**
 * Returns the environment of the placement program: the user and the candidates in the same order,
 * by name for Atelier and by host and port for programs written for Posit Workbench.
 */
function placementEnvironment(
  user: string,
  candidates: readonly Member[],
): Readonly<Record<string, string>> {
  return {
    PATH,
    ATELIER_USER: user,
    ATELIER_NODES: candidates.map(({ name }) => name).join(','),
    RSTUDIO_USERNAME: user,
    RSTUDIO_NODES: candidates.map(hostAndPort).join(','),
  }
}

/**
 * Returns the name of the candidate that the program printed by name, or by host and port. Throws
 * an Error that describes any other output.
 */
function readChoice(printed: string, candidates: readonly Member[]): string {
  const choice = printed.trim()
  if (choice === '') throw new Error('printed nothing')
  if (choice.includes('\n')) throw new Error(`printed several lines: "${printable(choice)}"`)
  const chosen =
    candidates.find(({ name }) => name === choice) ??
    candidates.find((each) => hostAndPort(each) === choice)
  if (chosen) return chosen.name
  throw new Error(`printed "${printable(choice)}", which is not an available node`)
}

/**
 * Replaces characters that are not printable ASCII with question marks and cuts the text after 80
 * characters.
 */
function printable(text: string): string {
  const shown = text.slice(0, LONGEST_SHOWN).replaceAll(/[^\x20-\x7e]/g, '?')
  return text.length > LONGEST_SHOWN ? `${shown}...` : shown
}

function hostAndPort({ url }: Member): string {
  const { hostname, port, protocol } = new URL(url)
  return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`
}
