import { z } from 'zod'
import { programText, withValues } from '../../system/program-text.ts'

const SCRIPT = programText(new URL('disk-use.sh', import.meta.url))
const KERNEL_QUOTA = programText(new URL('kernel-quota.pl', import.meta.url))
const DEFAULTS = { GIVEN_KERNEL_QUOTA: KERNEL_QUOTA, GIVEN_TEAMS: '', GIVEN_MEASURES: '' }
const SPACE = /ATELIER-SPACE (\d{1,20}) (\d{1,20}) (\d{1,20}) (\d{1,20})\n/g
const QUOTA = /ATELIER-QUOTA \s*(\d{1,20})\s+(\d{1,20})(?:\s+(\d{1,20})\s+(\d{1,20}))?\s*\n/
/** A reading is stored, and its user can forge it. */
const MAX_TEAMS = 200

const share = z.object({
  used: z.number(),
  limit: z
    .number()
    .nullable()
    .describe('Of a quota: the soft limit, else the hard one, else null.'),
})

const folderUse = z.object({
  fileSystem: z
    .object({ name: z.string(), used: z.number(), free: z.number() })
    .describe('In bytes.'),
  bytes: share.nullable().describe('Null if no quota counts what the user stores.'),
  files: share.nullable(),
})

/** What a user's account reports about the disks of its home directory and of its team folders. */
export const diskUse = folderUse.extend({
  teams: z
    .array(folderUse.extend({ name: z.string() }))
    .optional()
    .describe('The team folders that the user can change.'),
})

/** The disk and the quota of one folder. */
export type FolderUse = z.output<typeof folderUse>

/** `diskUse` as a type. */
export type DiskUse = z.output<typeof diskUse>

/** Returns the script that reads the disk use of the account that runs it, with the site's program if there is one. */
export function diskScript(program = '', teamsDirectory = ''): string {
  return withValues(SCRIPT, { ...DEFAULTS, GIVEN_PROGRAM: program, GIVEN_TEAMS: teamsDirectory })
}

/** Returns a script like `diskScript` for the home alone. If no quota counts its files, the script measures them. */
export function homeSizeScript(program = ''): string {
  return withValues(SCRIPT, { ...DEFAULTS, GIVEN_PROGRAM: program, GIVEN_MEASURES: 'yes' })
}

/** Parses the output of `diskScript`, which its user can forge. Returns undefined if the home did not respond. */
export function parseDiskUse(printed: string): DiskUse | undefined {
  const [first = '', ...sections] = printed.split('ATELIER-TEAM ', MAX_TEAMS + 1)
  const home = parseFolder(first)
  const teams = sections.flatMap((section) => {
    const use = parseFolder(section)
    return use ? [{ ...use, name: /^\P{C}{0,100}/u.exec(section)?.[0] ?? '' }] : []
  })
  return home && { ...home, ...(teams.length > 0 && { teams }) }
}

/** Returns whether `diskScript` got stuck in the team folders. */
export function isStuckInTeams(printed: string): boolean {
  return printed.includes('ATELIER-TEAMS-BEGIN') && !printed.includes('ATELIER-TEAMS-END')
}

function parseFolder(printed: string): FolderUse | undefined {
  const [folder, whole = folder] = [...printed.matchAll(SPACE)].map((found) => {
    const [, block = 0, all = 0, unused = 0, free = 0] = found.map(Number)
    return { size: all * block, used: (all - unused) * block, free: free * block }
  })
  if (folder === undefined || whole === undefined) return undefined
  const [, name = ''] = /ATELIER-NAME (\P{C}{1,200})/u.exec(printed) ?? []
  const [, used, limit, usedFiles, fileLimit] = QUOTA.exec(printed) ?? []
  const own = shareOf(used, limit)
  // A project quota shows as a smaller file system. The size of some file systems varies a little.
  const isProject = folder.size < 0.99 * whole.size && !own?.limit
  return {
    fileSystem: { name, used: whole.used, free: whole.free },
    bytes: isProject ? { used: folder.used, limit: folder.size } : own,
    files: shareOf(usedFiles, fileLimit),
  }
}

function shareOf(used: string | undefined, limit: string | undefined): DiskUse['bytes'] {
  return used === undefined ? null : { used: Number(used), limit: Number(limit) || null }
}

/** Selects from readings, newest first, the newest of the ten fullest file systems, and those of the ten largest users. */
export function fullest<T extends DiskUse & { readonly user: string }>(readings: readonly T[]) {
  const newest = new Map(readings.toReversed().map((each) => [each.fileSystem.name, each]))
  const room = ({ fileSystem: { used, free } }: T) => free / (used + free || 1)
  const size = ({ bytes }: T) => bytes?.used ?? 0
  const fileSystems = [...newest.values()].toSorted((a, b) => room(a) - room(b))
  const sized = new Map(
    readings
      .filter(size)
      .toReversed()
      .map((reading) => [reading.user, reading]),
  )
  const users = [...sized.values()].toSorted((a, b) => size(b) - size(a))
  return { fileSystems: fileSystems.slice(0, 10), users: users.slice(0, 10) }
}
