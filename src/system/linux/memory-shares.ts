import { totalmem } from 'node:os'
import { constrainedMemory } from 'node:process'

const GIB = 1024

/** Returns the memory of this server or container, in bytes. */
export function serverMemory(): number {
  return Math.min(totalmem(), constrainedMemory() || Infinity)
}

/** Reserves a tenth of the memory, at least 1 and at most 4 GiB. One session gets a quarter of the rest, and 2 GiB if possible. */
export function shareMemory(totalMib: number): { allMib: number; eachMib: number } {
  const allMib = totalMib - Math.min(Math.max(totalMib / 10, GIB), 4 * GIB, totalMib / 2)
  const roundDown = (mib: number, unit: number) => Math.floor(mib / unit) * unit
  const eachMib = Math.max(roundDown(allMib / 4, GIB), Math.min(2 * GIB, roundDown(allMib, 128)))
  return { allMib, eachMib }
}
