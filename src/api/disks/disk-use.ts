import { z } from 'zod'
import { programText, withValues } from '../../system/program-text.ts'
import { numberOrNull } from '../answer-fields.ts'

const SCRIPT = programText(new URL('disk-use.sh', import.meta.url))
const KERNEL_QUOTA = programText(new URL('kernel-quota.pl', import.meta.url))
const SPACE = /ATELIER-SPACE (\d{1,20}) (\d{1,20}) (\d{1,20}) (\d{1,20})\n/g
const QUOTA = /ATELIER-QUOTA \s*(\d{1,20})\s+(\d{1,20})(?:\s+(\d{1,20})\s+(\d{1,20}))?\s*\n/
/** From which percent of a quota users are warned. Each step brings a closed warning back. */
const STEPS = [100, 97, 90]
/** A file system is nearly full if less than this is free, and less than a tenth of it. */
const SCARCE_BYTES = 5 * 2 ** 30

const share = z.object({
  used: z.number(),
  limit: numberOrNull.describe('Of a quota: the soft limit, else the hard one, else null.'),
})

/** What a user's account reports about the disk of its home directory. */
export const diskUse = z.object({
  fileSystem: z
    .object({ name: z.string(), used: z.number(), free: z.number() })
    .describe('In bytes.'),
  bytes: share.nullable().describe('Null if no quota counts what the user stores.'),
  files: share.nullable(),
})

/** `diskUse` as a type. */
export type DiskUse = z.output<typeof diskUse>

/** Returns the script that reads the disk use of the account that runs it, with the site's program if there is one. */
export function diskScript(program = ''): string {
  return withValues(SCRIPT, { GIVEN_PROGRAM: program, GIVEN_KERNEL_QUOTA: KERNEL_QUOTA })
}

/** Parses the output of `diskScript`, which its user can forge. Returns undefined if the home did not respond. */
export function parseDiskUse(printed: string): DiskUse | undefined {
  const [home, whole = home] = [...printed.matchAll(SPACE)].map((found) => {
    const [, block = 0, all = 0, unused = 0, free = 0] = found.map(Number)
    return { size: all * block, used: (all - unused) * block, free: free * block }
  })
  if (home === undefined || whole === undefined) return undefined
  const [, name = ''] = /ATELIER-NAME (\P{C}{1,200})/u.exec(printed) ?? []
  const [, used, limit, usedFiles, fileLimit] = QUOTA.exec(printed) ?? []
  const own = shareOf(used, limit)
  // A project quota shows as a smaller file system. The size of some file systems varies a little.
  const isProject = home.size < 0.99 * whole.size && !own?.limit
  return {
    fileSystem: { name, used: whole.used, free: whole.free },
    bytes: isProject ? { used: home.used, limit: home.size } : own,
    files: shareOf(usedFiles, fileLimit),
  }
}

function shareOf(used: string | undefined, limit: string | undefined): DiskUse['bytes'] {
  return used === undefined ? null : { used: Number(used), limit: Number(limit) || null }
}

/** Returns the warning for a home directory in which saving fails or may soon fail, else null. */
export function diskWarning({ fileSystem: { used, free }, bytes, files }: DiskUse) {
  const percentOf = (each: typeof bytes) => (each?.limit ? (100 * each.used) / each.limit : 0)
  const percent = Math.max(percentOf(bytes), percentOf(files))
  const step = STEPS.find((each) => percent >= each)
  if (step !== undefined) {
    const what = percent === percentOf(bytes) ? 'disk quota' : 'quota for the number of files'
    const result = step === 100 ? 'Saving can fail at any time.' : 'At the limit, saving fails.'
    return { step, text: `You use ${Math.floor(percent)} % of your ${what}. ${result}` }
  }
  if (free >= Math.min((used + free) / 10, SCARCE_BYTES)) return null
  const text = 'The disk of your home directory is nearly full. Without free space, saving fails.'
  return { step: free < 2 ** 20 ? 1 : 0, text }
}

/** Selects from readings, newest first, the newest of the ten fullest file systems, and those of the ten largest users. */
export function fullest<T extends DiskUse>(readings: readonly T[]) {
  const newest = new Map(readings.toReversed().map((each) => [each.fileSystem.name, each]))
  const room = ({ fileSystem: { used, free } }: T) => free / (used + free || 1)
  const size = ({ bytes }: T) => bytes?.used ?? 0
  const fileSystems = [...newest.values()].toSorted((a, b) => room(a) - room(b))
  const users = readings.filter(size).toSorted((a, b) => size(b) - size(a))
  return { fileSystems: fileSystems.slice(0, 10), users: users.slice(0, 10) }
}
