import { diskRoutes } from '../../api/disks/disks.ts'
import { diskStore } from '../../database/stores/files/disk-store.ts'
import { diskReadings } from '../../files/disks/disk-readings.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Subject } from '../subject.ts'
import type { HomesSubject } from './homes.ts'

/** Longer than the limits inside the scripts about disks, in ms. */
const DISK_MS = 25_000

/** Quotas and free space. */
export function wireDisks(
  { live, database, log }: OpenedNode,
  { homes }: { readonly homes: HomesSubject },
): Subject {
  const teamsDirectory = live.config.teams.directory
  const disks = diskReadings({
    store: diskStore(database),
    runAs: homes.runner({ name: 'disk-use', limit: DISK_MS, partial: true, need: 'glance' }),
    program: () => live.config.disks.quota_program,
    teamsDirectory,
    helpers: homes.usesHelpers ? homes.fileServers : undefined,
    log,
  })
  const measureAs = homes.runner({ name: 'largest', limit: DISK_MS, partial: true })
  return { routes: (api) => diskRoutes(api, { disks, measureAs }, teamsDirectory) }
}
