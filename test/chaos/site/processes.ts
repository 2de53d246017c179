import { readdirSync, readFileSync, statSync } from 'node:fs'

/** A process of the run. The run has its own /proc, which shows no others. */
export interface Process {
  readonly pid: number
  readonly parent: number
  readonly command: readonly string[]
}

/** Returns the processes that have not exited. */
export function listProcesses(): readonly Process[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .flatMap((pid) => {
      const parent = parentOf(pid)
      const command = readProc(pid, 'cmdline').split('\0')
      return parent === undefined ? [] : [{ pid, parent, command }]
    })
}

/** Returns the processes in a network namespace. */
export function processesIn(namespace: string): readonly Process[] {
  const { ino } = statSync(`/run/netns/${namespace}`)
  return listProcesses().filter(({ pid }) => {
    try {
      return statSync(`/proc/${pid}/ns/net`).ino === ino
    } catch {
      return false
    }
  })
}

export function isAlive(pid: number): boolean {
  return parentOf(pid) !== undefined
}

/** Sends a signal to processes that may have exited. */
export function signal(pids: readonly (number | undefined)[], name: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      if (pid !== undefined) process.kill(pid, name)
    } catch {
      // The process has exited.
    }
  }
}

/** Returns how many ms the main thread of a process has waited for a processor so far. */
export function waitedFor(pid: number): number {
  return Number(readProc(pid, 'schedstat').split(' ')[1] ?? 0) / 1e6
}

/** Returns a variable of a process; empty if it has none. */
export function variableOf(pid: number, name: string): string {
  const entries = readProc(pid, 'environ').split('\0')
  return entries.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1) ?? ''
}

function parentOf(pid: number): number | undefined {
  const stat = readProc(pid, 'stat')
  const [state, parent] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return stat === '' || state === 'Z' ? undefined : Number(parent)
}

function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1')
  } catch {
    return ''
  }
}
