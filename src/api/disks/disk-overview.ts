import { z } from 'zod'
import { type FolderUse, fullest } from '../../files/disks/disk-use.ts'
import type { DiskReading, HomeSizes } from '../../files/disks/home-sizes.ts'
import { teamsRow } from '../../files/disks/teams-disk.ts'
import type { Api } from '../api.ts'
import { ofUsers, reachedUsers } from '../others.ts'
import { reading, readingJson, warning } from './disks.ts'

/** How old the size of a home may be while its disk is nearly full, in ms. */
const MAX_AGE_MS = 15 * 60_000

/** Dependencies of the dashboard's routes about disks. */
export interface DiskOverviewDeps {
  /** Returns the last reading that each user's pages and IDEs have asked for. */
  readonly stored: () => Promise<readonly DiskReading[]>
  /** Undefined if only helpers on another cluster see the homes. */
  readonly sizes: Pick<HomeSizes, 'measure' | 'report'> | undefined
  /** Returns the users who have an account, those who have signed in last first. */
  readonly owners: () => readonly string[]
  readonly homesWarning: () => Promise<z.input<typeof warning> | null>
  readonly teams: { directory: string; measure(): Promise<FolderUse | undefined> } | undefined
}

/** The last reading of each of the ten fullest file systems, and of the ten largest users. */
export const disksResponse = z.object({
  fileSystems: z.array(reading),
  users: z.array(reading),
  warning: warning.nullable().describe('Set if the disk of the homes is nearly full.'),
  measurement: z
    .object({
      pending: z.int().describe('The number of homes that wait to be measured.'),
      failed: z.array(z.string()).describe('The users whose homes could not be measured in time.'),
    })
    .nullable()
    .describe('Null if this server cannot measure homes.'),
})

const OVERVIEW = {
  right: 'usage',
  administrators: true,
  errors: ['NAME_SERVICE_UNAVAILABLE'],
} as const

const listDisks = {
  ...OVERVIEW,
  id: 'listDisks',
  method: 'get',
  path: '/dashboard/disks',
  summary: 'The ten fullest file systems of homes and teams, and the ten largest users',
  description: 'If the disk of the homes is nearly full, this also begins to measure them.',
  responses: { 200: { description: "What users' accounts last reported.", body: disksResponse } },
} as const

const measureHomes = {
  ...OVERVIEW,
  id: 'measureHomes',
  method: 'post',
  path: '/dashboard/disks/measure',
  summary: 'Begin to measure the home directories',
  responses: { 200: { description: 'The figures before the measurement.', body: disksResponse } },
} as const

/** Routes that show administrators and roles which users take the space. */
export function diskOverviewRoutes(api: Api, deps: DiskOverviewDeps): void {
  api.add('admin', listDisks, async (request) => ({
    status: 200,
    body: await overview(deps, await reachedUsers(request), false),
  }))
  api.add('admin', measureHomes, async (request) => ({
    status: 200,
    body: await overview(deps, await reachedUsers(request), true),
  }))
}

async function overview(
  { stored, sizes, owners, homesWarning, teams }: DiskOverviewDeps,
  reached: readonly string[] | undefined,
  isRequested: boolean,
): Promise<z.input<typeof disksResponse>> {
  const [warning, teamsUse] = await Promise.all([homesWarning(), teams?.measure()])
  // The database may be on the full disk.
  const earlier = await (warning === null ? stored() : stored().catch(() => []))
  const covered = new Set(reached)
  const users = owners().filter((user) => reached === undefined || covered.has(user))
  if (isRequested || warning !== null) void sizes?.measure(users, isRequested ? 0 : MAX_AGE_MS)
  const report = sizes?.report(users)
  const homes = [...ofUsers(earlier, reached), ...(report?.readings ?? [])]
    .toSorted((a, b) => b.at.getTime() - a.at.getTime())
    .map(readingJson)
  const measurement = report ? { pending: report.pending, failed: report.failed } : null
  const body = { ...fullest(homes), warning, measurement }
  if (teams === undefined || teamsUse === undefined) return body
  const { fileSystem, replaces } = teamsRow(teams.directory, teamsUse)
  const use = { fileSystem, bytes: null, files: null }
  const others = homes.filter((home) => home.fileSystem.name !== replaces)
  const { fileSystems } = fullest([readingJson({ user: '', use, at: new Date() }), ...others])
  return { ...body, fileSystems }
}
