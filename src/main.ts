#!/usr/bin/env node
// The only file that accesses the process: argv, environment, streams, signals and exit codes. The commands are in
// cli/.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { homedir, userInfo } from 'node:os'
import { resolve } from 'node:path'
import { isatty } from 'node:tty'
import { fileURLToPath } from 'node:url'
import type { ParentChannel } from './cli/context.ts'
import { runCommand } from './cli/run-command.ts'
import { standardOutput } from './cli/standard-output.ts'

const version = readFileSync(new URL('version.txt', import.meta.url), 'utf8').trim()
const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor))

// npm runs scripts in the package's folder, but users mean paths relative to the folder where they called npm.
const { npm_package_name: scriptOf, INIT_CWD: calledIn } = process.env
const packageFolder = resolve(fileURLToPath(new URL('../..', import.meta.url)))
const isOwnScript = scriptOf === 'atelier' && process.cwd() === packageFolder
if (isOwnScript && calledIn !== undefined) process.chdir(calledIn)

function isTerminalGone(): boolean {
  return terminals.some((descriptor) => !isatty(descriptor))
}

const stop = new AbortController()

/** Returns the signal that stops this process cleanly; see CliContext. */
function stopSignal(onHangUp?: () => void): AbortSignal {
  const abort = () => stop.abort()
  for (const name of ['SIGTERM', 'SIGINT', 'disconnect'] as const) process.on(name, abort)
  process.on('SIGHUP', () => {
    if (onHangUp === undefined || isTerminalGone()) abort()
    else onHangUp()
  })
  return stop.signal
}

function parentChannel(): ParentChannel | undefined {
  if (process.send === undefined) return undefined
  const came: [message: unknown, handle: unknown][] = []
  process.on('message', (message, handle) => came.push([message, handle]))
  return {
    send(message, handle) {
      if (process.connected) process.send?.(message, handle)
    },
    onMessage(listener) {
      for (const [message, handle] of came) listener(message, handle)
      process.on('message', listener)
    },
  }
}

const { stdout, finish } = standardOutput(process)
const context = {
  version,
  script: fileURLToPath(import.meta.url),
  execPath: process.execPath,
  webDirectory: fileURLToPath(new URL('../web', import.meta.url)),
  environment: process.env,
  account: { name: userInfo().username, home: homedir(), root: process.getuid?.() === 0 },
  // A getter, because only some commands read standard input.
  get stdin() {
    return process.stdin
  },
  stdout,
  stderr: process.stderr,
  parent: parentChannel(),
  stopSignal,
}
const exitCode = await finish(await runCommand(context, process.argv.slice(2)))
if (isTerminalGone()) {
  // Exits by SIGHUP, because Node's own exit aborts if it cannot restore the terminal.
  process.removeAllListeners('SIGHUP')
  process.kill(process.pid, 'SIGHUP')
}
// A pipe takes only 64 KiB at once, and process.exit would discard the rest. A stopped command waits for no reader.
const flushes = [process.stdout, process.stderr]
  .filter(({ writableLength }) => writableLength > 0)
  .map((stream) => new Promise((done) => stream.write('', done)))
if (!stop.signal.aborted) await Promise.race([Promise.all(flushes), once(stop.signal, 'abort')])
process.exit(exitCode)
