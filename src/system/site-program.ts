import { once } from 'node:events'
import type { Readable } from 'node:stream'
import { execa } from 'execa'
import { sendSignal } from './send-signal.ts'

const MAX_OUTPUT = 64 * 1024
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const UNPRINTABLE = /[^\x20-\x7e]/g
const MAX_SHOWN_LENGTH = 80
/** How many characters of standard error a failure reports. */
const MAX_ERROR_LENGTH = 4000

interface SiteProgram {
  /** Absolute path of the program. */
  readonly program: string
  /** Timeout in ms. */
  readonly timeout: number
  /** Its variables besides PATH. */
  readonly environment: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
}

/**
 * Runs a program of the administrator, and returns its output. Kills its whole process group at the end. If it fails,
 * throws an Error whose printable message completes "The program …".
 */
export async function runSiteProgram({
  program,
  timeout,
  environment,
  signal: cancel,
}: SiteProgram): Promise<string> {
  const child = execa(program, [], {
    cwd: '/',
    env: { PATH, ...environment },
    extendEnv: false,
    stdin: 'ignore',
    // A separate process group can be killed as a whole.
    detached: true,
    buffer: false,
    reject: false,
    ...(cancel && { cancelSignal: cancel }),
  })
  let exited = false
  // Remaining child processes would keep the output open, and we would wait for its end.
  child.nodeChildProcess.once('exit', () => {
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
  const late = () => stop(`took longer than ${timeout / 1000} s${quote(complaints())}`)
  const timer = setTimeout(late, timeout)
  await Promise.race([child, once(stopped.signal, 'abort')])
  clearTimeout(timer)
  stopped.signal.throwIfAborted()
  const { exitCode, signal, failed, code } = await child
  if (exitCode === undefined && signal === undefined) {
    throw new Error(`cannot run (${code ?? 'unknown'})`)
  }
  if (failed) throw new Error(`ended with ${exitCode ?? signal}${quote(complaints())}`)
  return output()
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
    if (size > MAX_OUTPUT) tooMuch()
    else chunks.push(chunk)
  })
  return () => Buffer.concat(chunks).toString()
}

/** Returns the end of standard error as one line of printable ASCII, after a colon. */
function quote(stderr: string): string {
  const lines = stderr.split('\n').map((line) => line.trim())
  const text = lines.filter(Boolean).join(' | ').replaceAll(UNPRINTABLE, '?')
  if (text === '') return ''
  return `: ${text.length > MAX_ERROR_LENGTH ? '...' : ''}${text.slice(-MAX_ERROR_LENGTH)}`
}

function killGroup(pid: number | undefined): void {
  if (pid !== undefined) sendSignal(-pid, 'SIGKILL')
}

/**
 * Replaces characters that are not printable ASCII with question marks and cuts the text after 80
 * characters.
 */
export function printable(text: string): string {
  const shown = text.slice(0, MAX_SHOWN_LENGTH).replaceAll(UNPRINTABLE, '?')
  return text.length > MAX_SHOWN_LENGTH ? `${shown}...` : shown
}
