import { readdir, readFile, readlink } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { kill } from 'node:process'
import { setTimeout as sleep } from 'node:timers/promises'
import { ignoring, systemCode } from '../../errors.ts'
import { runningTime } from '../../system/running-time.ts'

export interface Postmaster {
  readonly pid: number
  /** Its command line, which shows whether it was started with the current settings. */
  readonly argv: readonly string[]
}

/**
 * Returns the running postmaster of `data`, if any. Process ids are reused, so the id in
 * postmaster.pid is not sufficient: the command line must also be a postgres with `-D data`.
 */
export async function runningPostmaster(data: string): Promise<Postmaster | undefined> {
  const pid = await pidInFile(join(data, 'postmaster.pid'))
  if (pid === undefined) return undefined
  const argv = await commandLine(pid)
  return isPostmaster(argv, data) ? { pid, argv } : undefined
}

/**
 * True if `argv` is the command line of a postmaster for `data`. Its backend processes have
 * different ones.
 */
function isPostmaster(argv: readonly string[], data: string): boolean {
  const [program, ...args] = argv
  return (
    program !== undefined &&
    basename(program) === 'postgres' &&
    args[args.indexOf('-D') + 1] === data
  )
}

/** True while this postmaster runs; false for a zombie. */
export async function isPostmasterRunning(postmaster: Postmaster): Promise<boolean> {
  const argv = await commandLine(postmaster.pid)
  return argv.length > 0 && argv.join('\0') === postmaster.argv.join('\0')
}

/**
 * Reads the process id in postmaster.pid or in the lock file of a socket; undefined without such a
 * file.
 */
export async function pidInFile(file: string): Promise<number | undefined> {
  const text = (await readFile(file, 'utf8').catch(ignoring('ENOENT'))) ?? ''
  const pid = Number.parseInt(text, 10)
  return Number.isSafeInteger(pid) && pid > 1 ? pid : undefined
}

/**
 * Waits until the remaining processes of a killed postmaster have ended, because they still use its
 * shared memory. Kills them after 5 s.
 */
export async function awaitOrphans(data: string): Promise<void> {
  const start = runningTime()
  for (;;) {
    const orphans = await processesIn(data)
    if (orphans.length === 0) return
    const waited = runningTime() - start
    if (waited > 10_000) {
      throw new Error(
        `Processes of a previous Postgres server are still running: ${orphans.join(', ')}.`,
      )
    }
    if (waited > 5000) for (const pid of orphans) signalPostgres(pid, 'SIGKILL')
    await sleep(20)
  }
}

/** Finds the Postgres processes of `data`, which is their working directory. */
async function processesIn(data: string): Promise<number[]> {
  const found: number[] = []
  for (const name of await readdir('/proc')) {
    if (!/^\d+$/.test(name)) continue
    const directory = await readlink(`/proc/${name}/cwd`).catch(() => '')
    if (directory !== data) continue
    const program = await readFile(`/proc/${name}/comm`, 'utf8').catch(() => '')
    if (program.trim() === 'postgres') found.push(Number(name))
  }
  return found
}

async function commandLine(pid: number): Promise<string[]> {
  const text = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
  return text === '' ? [] : text.replace(/\0$/, '').split('\0')
}

/** Sends a signal to a process, and ignores that it may have ended. */
export function signalPostgres(pid: number, signal: NodeJS.Signals): void {
  try {
    kill(pid, signal)
  } catch (error) {
    if (systemCode(error) !== 'ESRCH') throw error
  }
}
