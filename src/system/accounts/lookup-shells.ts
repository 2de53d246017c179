import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import { execa } from 'execa'
import { programText } from '../program-text.ts'
import { sendSignal } from '../send-signal.ts'

const PROGRAM = programText(new URL('lookup-shell.sh', import.meta.url))
/** How many idle shells stay. A lookup that finds none starts another one. */
export const IDLE_SHELLS = 2
/** The name of the shells in the list of processes. */
export const SHELL_NAME = 'atelier-lookups'
/** From this exit code on, the shell reports that it could not run the program, or that a signal has ended it. */
const NOT_RUN = 126

/** The output of getent(1) or id(1). There is no exit code if the program did not start or did not end in time. */
export interface LookupResult {
  readonly stdout: string
  readonly exitCode?: number | undefined
}

/** Runs a program that looks up accounts, for at most `timeout` ms. Never throws. */
export type RunLookup = (words: readonly string[], timeout: number) => Promise<LookupResult>

/** Starts the program from this process. */
export const runDirectly: RunLookup = ([program = '', ...args], timeout) =>
  execa(program, args, { timeout, reject: false })

/**
 * Returns a `RunLookup` that lets small, long-lived shells start the programs. A node looks up the account before each
 * session and job, and starting a program itself blocks it for several milliseconds. The shells keep the account of
 * this process, so do not call it before the process has left root.
 */
export function lookupShells(): RunLookup {
  let idle: LookupShell[] = []
  return async (words, timeout) => {
    if (!words.every((word) => /^[^\0\n]+$/.test(word))) return runDirectly(words, timeout)
    idle = idle.filter(({ hasEnded }) => !hasEnded)
    const shell = idle.pop() ?? new LookupShell()
    const result = await shell.run(words, timeout)
    if (result.exitCode !== undefined && idle.length < IDLE_SHELLS) idle.push(shell)
    else shell.end()
    return result
  }
}

/** A shell that runs one lookup at a time. It does not keep this process alive while it is idle. */
class LookupShell {
  hasEnded = false
  readonly #mark = randomUUID()
  readonly #lastLine = new RegExp(`\\n?\\n${this.#mark} (\\d+)\\n$`)
  readonly #child: ChildProcessByStdio<Socket, Socket, null>
  #output = ''
  #resolve: ((result: LookupResult) => void) | undefined

  constructor() {
    // With its own process group, so that a lookup that hangs can be killed with it.
    this.#child = spawn('/bin/sh', ['-c', PROGRAM, SHELL_NAME, this.#mark], {
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    }) as ChildProcessByStdio<Socket, Socket, null>
    const onEnd = () => {
      this.hasEnded = true
      this.#resolve?.({ stdout: '' })
    }
    this.#child.on('error', onEnd).on('exit', onEnd).unref()
    // Without free descriptors, there are no streams.
    this.#child.stdin?.on('error', onEnd).unref()
    this.#child.stdout?.setEncoding('utf8').on('error', onEnd).unref()
    this.#child.stdout?.on('data', (text: string) => this.#take(text))
  }

  async run(words: readonly string[], timeout: number): Promise<LookupResult> {
    let timer: NodeJS.Timeout | undefined
    const result = await new Promise<LookupResult>((resolve) => {
      this.#resolve = resolve
      timer = setTimeout(resolve, timeout, { stdout: '' })
      this.#child.stdin?.write(`${words.join('\n')}\n\n`)
    })
    clearTimeout(timer)
    this.#output = ''
    return result
  }

  end(): void {
    const { pid } = this.#child
    if (!this.hasEnded && pid !== undefined) sendSignal(-pid, 'SIGKILL')
  }

  #take(text: string): void {
    this.#output += text
    const last = this.#lastLine.exec(this.#output)
    if (last === null) return
    const code = Number(last[1])
    const stdout = this.#output.slice(0, last.index)
    this.#resolve?.({ stdout, exitCode: code < NOT_RUN ? code : undefined })
  }
}
