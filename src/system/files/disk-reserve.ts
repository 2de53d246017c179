import type { StatsFs } from 'node:fs'

const RESERVE_SHARE = 0.1
const MAX_RESERVE_BYTES = 5 * 2 ** 30

/**
 * Returns how many bytes the output of jobs may still take on a disk. The rest is a reserve for the database and for
 * people's files. The result is negative if they already use the reserve.
 */
export function bytesAboveReserve({
  bavail,
  blocks,
  bsize,
}: Pick<StatsFs, 'bavail' | 'blocks' | 'bsize'>): number {
  return Math.floor(bavail * bsize - Math.min(blocks * bsize * RESERVE_SHARE, MAX_RESERVE_BYTES))
}
