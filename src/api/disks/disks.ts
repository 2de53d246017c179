import { z } from 'zod'
import type { RunAs } from '../../environments/versions.ts'
import type { Api } from '../api.ts'
import type { diskReadings } from '../../files/disks/disk-readings.ts'
import { diskUse } from '../../files/disks/disk-use.ts'
import { diskWarning, teamWarnings } from '../../files/disks/disk-warnings.ts'
import { largestResponse, largestScript, parseLargest } from '../../files/disks/largest.ts'
import type { DiskReading } from '../../files/disks/home-sizes.ts'

/** Dependencies of the routes about disk space. */
export interface DiskDeps {
  readonly disks: ReturnType<typeof diskReadings>
  readonly measureAs: RunAs
}

export const reading = diskUse.extend({ user: z.string(), readAt: z.iso.datetime() })
export const warning = z.object({ step: z.number(), text: z.string() })
/** A user's disk use, with a warning if saving fails or may soon. */
export const diskResponse = z.object({
  use: reading.nullable().describe('Null until it could be read.'),
  warning: warning.nullable().describe('For the home directory.'),
  teamWarnings: z.array(warning.extend({ teams: z.array(z.string()) })).optional(),
})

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

/** Routes about a user's own disk space. */
export function diskRoutes(api: Api, { disks, measureAs }: DiskDeps): void {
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
}

export function readingJson({ user, use, at }: DiskReading) {
  return { ...use, user, readAt: at.toISOString() }
}
