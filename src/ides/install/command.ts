import { appendFile } from 'node:fs/promises'
import { kill } from 'node:process'
import { execa } from 'execa'
import { systemCode } from '../../errors.ts'

interface InstallCommand {
  readonly words: readonly [string, ...string[]]
  readonly cwd: string
  readonly environment: Readonly<Record<string, string>>
  /** The file to which all output is appended. */
  readonly logFile: string
  readonly signal: AbortSignal
  /** The command is stopped after this time. */
  readonly timeoutMs: number
  readonly onLine?: (line: string) => void
}

export class CommandFailed extends Error {
  readonly output: string

  constructor(message: string, output: string) {
    super(message)
    this.name = 'CommandFailed'
    this.output = output
  }
}

/** The time between SIGTERM and SIGKILL, in ms. */
const GRACE_MS = 5000
const KEPT_LINES = 40

/**
 * Runs a command in its own process group and returns its last lines of output. Throws the signal's reason if it is
 * aborted, and CommandFailed if the command fails or takes too long. In each case, the whole group is stopped.
 */
export async function runInstallCommand(command: InstallCommand): Promise<string> {
  const { words, cwd, environment, logFile, signal, timeoutMs } = command
  const lines = [`$ ${words.join(' ')}`]
  await appendFile(logFile, `${lines[0]}\n`)
  signal.throwIfAborted()
  const limit = AbortSignal.timeout(timeoutMs)
  // Sessions of other accounts must be able to read the files, so our own umask does not apply.
  const child = execa('/bin/sh', ['-c', 'umask 022; exec "$@"', 'sh', ...words], {
    cwd,
    env: environment,
    extendEnv: false,
    detached: true,
    stdin: 'ignore',
    all: true,
    buffer: false,
    reject: false,
  })
  const end = () => endGroup(child.pid, child)
  const stop = AbortSignal.any([signal, limit])
  stop.addEventListener('abort', end, { once: true })
  try {
    // Reads at once, because execa discards output that is written before reading starts.
    for await (const line of child.iterable({ from: 'all', preserveNewlines: false })) {
      command.onLine?.(line)
      lines.push(line)
      if (lines.length > KEPT_LINES) lines.shift()
      await appendFile(logFile, `${line}\n`)
    }
  } finally {
    stop.removeEventListener('abort', end)
  }
  const result = await child
  signal.throwIfAborted()
  const output = lines.join('\n')
  if (limit.aborted) throw new CommandFailed(`${words[0]} took longer than ${timeoutMs} ms`, output)
  if (result.failed) {
    throw new CommandFailed(`${words[0]} ended with ${result.exitCode ?? result.signal}`, output)
  }
  return output
}

function endGroup(pid: number | undefined, ended: Promise<unknown>): void {
  if (pid === undefined) return
  signalGroup(pid, 'SIGTERM')
  const timer = setTimeout(() => signalGroup(pid, 'SIGKILL'), GRACE_MS)
  void ended.finally(() => clearTimeout(timer))
}

function signalGroup(pid: number, name: 'SIGTERM' | 'SIGKILL'): void {
  try {
    kill(-pid, name)
  } catch (error) {
    if (systemCode(error) !== 'ESRCH') throw error
  }
}
