import { spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Test } from 'tap'

/** The commands that both WebDriver protocols have. They act on the tab that was shown last. */
export interface Driver {
  /** Returns the ids of all tabs. */
  tabs(): Promise<readonly string[]>
  /** Opens an empty tab, and returns its id. */
  newTab(): Promise<string>
  show(tab: string): Promise<void>
  closeTab(): Promise<void>
  navigate(url: string): Promise<void>
  /** Returns the value of an expression as JSON, after its promise has settled. */
  evaluate(expression: string): Promise<string>
  /** Performs the actions of one input source: https://www.w3.org/TR/webdriver2/#actions */
  perform(source: object): Promise<void>
  /** Chooses a file in the input with this selector. */
  chooseFile(selector: string, path: string): Promise<void>
  /** Returns a PNG in base64. */
  screenshot(): Promise<string>
}

export const WINDOW = { width: 1280, height: 900 }

/** Creates a browser's home directory, which is removed after the programs that start later have ended. */
export async function browserHome(t: Test): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'atelier-browser-'))
  t.teardown(() => rm(home, { recursive: true, force: true, maxRetries: 10 }))
  return home
}

/** Starts a program, and ends it when the test ends. Returns a function that gives its output so far. */
export function startProgram(
  t: Test,
  [program, ...args]: readonly [string, ...string[]],
  env: SpawnOptions['env'],
): () => string {
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { PATH: '/usr/bin:/bin', LANG: 'C.UTF-8', ...env },
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const ended = once(child, 'exit')
  const isRunning = () => child.exitCode === null && child.signalCode === null
  t.teardown(async () => {
    child.kill()
    await ended
  })
  return () => {
    if (!isRunning()) throw new Error(`${program} has ended: ${output}`)
    return output
  }
}
