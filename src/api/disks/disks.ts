import { z } from 'zod'
import type { RunAs } from '../../ides/environments/versions.ts'
import type { Api } from '../api.ts'
import type { diskReadings } from '../../files/disks/disk-readings.ts'
import { type DiskUse, diskUse, fullest } from '../../files/disks/disk-use.ts'
import { diskWarning, teamWarnings } from '../../files/disks/disk-warnings.ts'
import { largestResponse, largestScript, parseLargest } from '../../files/disks/largest.ts'
import { teamsDisk, teamsRow } from '../../files/disks/teams-disk.ts'

/** Dependencies of the routes about disk space. */
export interface DiskDeps {
  readonly disks: ReturnType<typeof diskReadings>
  readonly measureAs: RunAs
}

const reading = diskUse.extend({ user: z.string(), readAt: z.iso.datetime() })
const warning = z.object({ step: z.number(), text: z.string() })
/** A user's disk use, with a warning if saving fails or may soon. */
export const diskResponse = z.object({
  use: reading.nullable().describe('Null until it could be read.'),
  warning: warning.nullable().describe('For the home directory.'),
  teamWarnings: z.array(warning.extend({ teams: z.array(z.string()) })).optional(),
})
/** The last reading of each of the ten fullest file systems, and of the ten largest users. */
export const disksResponse = z.object({ fileSystems: z.array(reading), users: z.array(reading) })

const getDiskUse = {
  id: 'getDiskUse',
  method: 'get',
  path: '/files/disk',
  summary: 'The quota and the free space of your home directory and team folders',
  query: { background: z.literal('true').optional().describe('For polling: never waits.') },
  responses: { 200: { description: 'The last reading.', body: diskResponse } },
} as const

const listLargest = {
  id: 'listLargest',
  method: 'get',
  path: '/files/largest',
  summary: 'The largest entries of your home directory, and its caches',
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'What was found within 20 seconds.', body: largestResponse } },
} as const

const listDisks = {
  id: 'listDisks',
  administrators: true,
  method: 'get',
  path: '/dashboard/disks',
  summary: 'The ten fullest file systems of homes and teams, and the ten largest users',
  responses: { 200: { description: "What users' accounts last reported.", body: disksResponse } },
} as const

/** Routes about disk space. `teams` is the directory of team folders. */
export function diskRoutes(api: Api, { disks, measureAs }: DiskDeps, teams?: string): void {
  const measureTeams = teams === undefined ? undefined : teamsDisk(teams)
  const searches = new Map<string, Promise<string>>()
  api.add('read', getDiskUse, async ({ user, query }) => {
    const last = await disks.of(user, query.background !== undefined)
    const use = last === undefined ? null : readingJson(last)
    const warnings = {
      warning: use && diskWarning(use),
      teamWarnings: use ? teamWarnings(use) : [],
    }
    return { status: 200, body: { use, ...warnings } }
  })
  api.add('read', listLargest, async ({ user }) => {
    const begin = () => measureAs(user, largestScript()).finally(() => searches.delete(user))
    const search = searches.get(user) ?? begin()
    searches.set(user, search)
    return { status: 200, body: parseLargest(await search) }
  })
  api.add('admin', listDisks, async () => {
    const [stored, measured] = await Promise.all([disks.all(), measureTeams?.()])
    const homes = stored.map(readingJson)
    if (teams === undefined || measured === undefined) return { status: 200, body: fullest(homes) }
    const { fileSystem, replaces } = teamsRow(teams, measured)
    const use = { fileSystem, bytes: null, files: null }
    const others = homes.filter((each) => each.fileSystem.name !== replaces)
    const { fileSystems } = fullest([readingJson({ user: '', use, at: new Date() }), ...others])
    return { status: 200, body: { ...fullest(homes), fileSystems } }
  })
}

function readingJson({ user, use, at }: { user: string; use: DiskUse; at: Date }) {
  return { ...use, user, readAt: at.toISOString() }
}
