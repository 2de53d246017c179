import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { RunAs } from '../../ides/environments/versions.ts'
import { FreeSpace } from '../../system/free-space.ts'
import type { Api } from '../api.ts'
import type { diskReadings } from './disk-readings.ts'
import { type DiskUse, diskUse, diskWarning, fullest } from './disk-use.ts'
import { largestAnswer, largestScript, parseLargest } from './largest.ts'

/** Dependencies of the routes about disk space. */
export interface DiskParts {
  readonly disks: ReturnType<typeof diskReadings>
  readonly measureAs: RunAs
}

const reading = diskUse.extend({ user: z.string(), readAt: z.iso.datetime() })
/** A user's disk use, with a warning if saving fails or may soon. */
export const diskAnswer = z.object({
  use: reading.nullable().describe('Null until it could be read.'),
  warning: z.object({ step: z.number(), text: z.string() }).nullable(),
})
/** The last reading of each of the ten fullest file systems, and of the ten largest users. */
export const disksAnswer = z.object({ fileSystems: z.array(reading), users: z.array(reading) })

const getDiskUse = {
  id: 'getDiskUse',
  method: 'get',
  path: '/files/disk',
  summary: 'The quota and the free space of your home directory',
  query: { background: z.literal('true').optional().describe('For polling: never waits.') },
  answers: { 200: { description: 'The last reading.', body: diskAnswer } },
} as const

const listLargest = {
  id: 'listLargest',
  method: 'get',
  path: '/files/largest',
  summary: 'The largest entries of your home directory, and its caches',
  errors: ['LAUNCHER_UNAVAILABLE'],
  answers: { 200: { description: 'What was found within 20 seconds.', body: largestAnswer } },
} as const

const listDisks = {
  id: 'listDisks',
  administrators: true,
  method: 'get',
  path: '/dashboard/disks',
  summary: 'The ten fullest file systems of homes and teams, and the ten largest users',
  answers: { 200: { description: "What users' accounts last reported.", body: disksAnswer } },
} as const

/** Routes about disk space. `teams` is the directory of team folders. */
export function diskRoutes(api: Api, { disks, measureAs }: DiskParts, teams?: string): void {
  const space = new FreeSpace(teams === undefined ? {} : { [`${teams} (team folders)`]: teams })
  const searches = new Map<string, Promise<string>>()
  api.add('read', getDiskUse, async ({ user, query }) => {
    const last = await disks.of(user, query.background !== undefined)
    const use = last === undefined ? null : readingJson(last)
    return { status: 200, body: { use, warning: use && diskWarning(use) } }
  })
  api.add('read', listLargest, async ({ user }) => {
    const begin = () => measureAs(user, largestScript()).finally(() => searches.delete(user))
    const search = searches.get(user) ?? begin()
    searches.set(user, search)
    return { status: 200, body: parseLargest(await search) }
  })
  api.add('admin', listDisks, async () => {
    // The first look starts a measurement, which may hang.
    space.look()
    const [homes] = await Promise.all([disks.all(), delay(200)])
    const shared = [...space.look()].map(([name, { size, free }]) => {
      const use = { fileSystem: { name, used: size - free, free }, bytes: null, files: null }
      return { user: '', use, at: new Date() }
    })
    return { status: 200, body: fullest([...shared, ...homes].map(readingJson)) }
  })
}

function readingJson({ user, use, at }: { user: string; use: DiskUse; at: Date }) {
  return { ...use, user, readAt: at.toISOString() }
}
