import { readdirSync, readFileSync } from 'node:fs'
import { parseStat } from '../../src/system/proc-stat.ts'

/** A system process with its parent and command line. */
interface SeenProcess {
  readonly pid: number
  readonly parent: number
  readonly session: number
  readonly words: readonly string[]
}

/** Returns all processes that this account can read. */
export function allProcesses(): readonly SeenProcess[] {
  return readdirSync('/proc').flatMap((name) => {
    const stat = /^\d+$/.test(name) ? parseStat(read(`/proc/${name}/stat`)) : undefined
    if (stat === undefined) return []
    const words = read(`/proc/${name}/cmdline`).split('\0')
    return [{ pid: stat.pid, parent: stat.parent, session: stat.session, words }]
  })
}

/** Returns the child processes of `atelier start` by name. Throws if one is missing. */
export function atelierProcesses(
  start: number,
): Readonly<Record<'node' | 'launcher' | 'plugin', number>> {
  const all = allProcesses()
  const child = (parent: number, name: string) => {
    const found = all.find((each) => each.parent === parent && each.words[2] === name)
    if (found === undefined) throw new Error(`there is no ${name} below ${parent}`)
    return found.pid
  }
  const launcher = child(start, 'launcher')
  return { node: child(start, 'node'), launcher, plugin: child(launcher, 'plugin') }
}

/** Returns the resident memory of a process in KiB. */
export function residentKib(pid: number): number {
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(read(`/proc/${pid}/status`))?.[1] ?? 0)
}

/** Returns the memory of a process in KiB, with its proportional share of shared memory (proc_pid_smaps(5)). */
export function proportionalKib(pid: number): number {
  return Number(/^Pss:\s+(\d+) kB$/m.exec(read(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0)
}

function read(file: string): string {
  try {
    return readFileSync(file, 'latin1')
  } catch {
    // The process has ended.
    return ''
  }
}
