import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runningTime } from '../../system/running-time.ts'
import { commandAs, SERVER_ENVIRONMENT, type ServerAccount } from './server-account.ts'
import { isPostmasterRunning, signalPostgres, type Postmaster } from './postmaster.ts'
import { openServerLog, serverLogEnd } from './server-log.ts'

/** A supervised postmaster, which may or may not be a child process. */
export interface ServerProcess {
  readonly pid: number
  isRunning(): Promise<boolean>
  /** Resolves when the process has ended for any reason. */
  readonly exited: Promise<void>
}

/** Supervises a postmaster that an earlier process started. */
export function adoptedProcess(postmaster: Postmaster): ServerProcess {
  const isRunning = (): Promise<boolean> => isPostmasterRunning(postmaster)
  return { pid: postmaster.pid, isRunning, exited: untilGone(isRunning) }
}

/** Starts a server that appends to `log`. `words` returns what it has written there since. */
export async function spawnServer(options: {
  readonly argv: readonly string[]
  readonly log: string
  readonly account: ServerAccount | undefined
}): Promise<ServerProcess & { words(): Promise<string> }> {
  const [program = '', ...rest] = options.argv
  const { file, args } = commandAs(options.account, program, rest)
  const log = await openServerLog(options.log, options.account)
  try {
    const { size } = await log.stat()
    const child = spawn(file, args, {
      cwd: dirname(options.log),
      env: SERVER_ENVIRONMENT,
      // Use a separate session, so that Ctrl-C in the terminal reaches only this process, which
      // then stops the server normally.
      detached: true,
      stdio: ['ignore', log.fd, log.fd],
    })
    let running = true
    const exited = new Promise<void>((resolve) => {
      child.once('exit', () => {
        running = false
        resolve()
      })
    })
    await once(child, 'spawn')
    child.unref()
    return {
      pid: child.pid ?? 0,
      isRunning: async () => running,
      exited,
      words: () => serverLogEnd(options.log, size),
    }
  } finally {
    await log.close()
  }
}

/**
 * Stops a server, with increasingly forceful signals if it does not respond. Resolves when it has
 * ended.
 */
export async function stopServer(server: Pick<ServerProcess, 'pid' | 'isRunning'>): Promise<void> {
  const steps = [
    ['SIGINT', 30_000],
    ['SIGQUIT', 5000],
    ['SIGKILL', 5000],
  ] as const
  for (const [signal, patience] of steps) {
    if (!(await server.isRunning())) return
    signalPostgres(server.pid, signal)
    const deadline = runningTime() + patience
    while (runningTime() < deadline) {
      if (!(await server.isRunning())) return
      await sleep(10)
    }
  }
  throw new Error(`Cannot stop Postgres (process ${server.pid}).`)
}

/**
 * Polls, because the system reports the end of child processes only. The timer does not keep this
 * process alive.
 */
async function untilGone(isRunning: () => Promise<boolean>): Promise<void> {
  while (await isRunning()) await sleep(200, undefined, { ref: false })
}
