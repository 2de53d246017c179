// Access to the files of cgroups. None of these functions throws, because cgroups and processes can vanish at any time.
import { readdirSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { succeeds, tryOr } from '../../../system/fallbacks.ts'
import { readText } from '../../../system/files/file-access.ts'

/** Returns the text of a file, or `otherwise` if it cannot be read. */
export function readOr(file: string, otherwise: string): string {
  return readText(file) ?? otherwise
}

/** Writes to an existing file, and returns whether that has succeeded. */
export function tryWrite(file: string, text: string): boolean {
  // Does not create the file, because in a test's folder that would hide a missing kernel feature.
  return succeeds(() => writeFileSync(file, text, { flag: 'r+' }))
}

export function cgroupsIn(parent: string): string[] {
  const entries = tryOr(() => readdirSync(parent, { withFileTypes: true }), [])
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
}

/** Returns the processes in a cgroup, without those in the cgroups below it. */
export function pidsIn(folder: string): number[] {
  const lines = readOr(join(folder, 'cgroup.procs'), '').split('\n')
  // 0 stands for a process outside our pid namespace.
  return lines.map(Number).filter((pid) => pid > 0)
}

/** Moves a process into a cgroup, if both still exist. */
export function moveInto(folder: string, pid: number): void {
  tryWrite(join(folder, 'cgroup.procs'), String(pid))
}

/** Removes a cgroup, unless a process in it is still exiting. */
export function removeCgroup(folder: string): void {
  succeeds(() => rmdirSync(folder))
}
