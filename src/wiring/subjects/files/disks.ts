import { diskOverviewRoutes } from '../../../api/disks/disk-overview.ts'
import { diskRoutes } from '../../../api/disks/disks.ts'
import { isFormerName, NO_ACCOUNT } from '../../../auth/users/user.ts'
import { diskStore } from '../../../database/stores/files/disk-store.ts'
import type { Outbox } from '../../../deliveries/mail/outbox.ts'
import { diskReadings } from '../../../files/disks/disk-readings.ts'
import { homesWarning } from '../../../files/disks/disk-warnings.ts'
import { HomeSizes } from '../../../files/disks/home-sizes.ts'
import { SetQuotas } from '../../../files/disks/set-quotas.ts'
import { directoryDisk } from '../../../files/disks/teams-disk.ts'
import { warnOfFullHomes } from '../../../files/disks/warn-of-full-homes.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { Limits } from '../../../placement/limits.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { HomesSubject } from './homes.ts'
import type { SignInSubject } from '../access/sign-in.ts'

/** The limit is longer than those inside the scripts about disks, in ms. */
const DISK_SCRIPT = { limit: 25_000, partial: true, runsOnFullDisk: true }
/** How long du may take for one home, in ms. */
const HOME_SIZE_MS = 120_000

interface DisksDeps {
  readonly homes: HomesSubject
  readonly signIn: Pick<SignInSubject, 'users' | 'accounts' | 'roles'>
  readonly launcher: Pick<LauncherClient, 'setQuotas'>
  readonly userLimits: Limits
  readonly outbox: Pick<Outbox, 'add'>
}

/** Quotas and free space. */
export function wireDisks({ live, database, log }: OpenedNode, deps: DisksDeps): Subject {
  const { homes, signIn, launcher, userLimits, outbox } = deps
  const { directory } = live.config.teams
  const program = () => live.config.disks.quota_program
  const disks = diskReadings({
    store: diskStore(database),
    runAs: homes.runner({ ...DISK_SCRIPT, name: 'disk-use', need: 'glance' }),
    program,
    teamsDirectory: directory,
    helpers: homes.usesHelpers ? homes.fileServers : undefined,
    log,
  })
  const measureAs = homes.runner({ ...DISK_SCRIPT, name: 'largest' })
  const runAs = homes.runner({ ...DISK_SCRIPT, name: 'home-size', limit: HOME_SIZE_MS })
  const sizes = new HomeSizes({ runAs, program, log })
  const owners = () =>
    signIn.users
      .all()
      .filter(
        ({ name, uid, signedInAt }) =>
          (uid ?? signedInAt) !== null && uid !== NO_ACCOUNT && !isFormerName(name),
      )
      .toSorted((a, b) => Number(b.signedInAt) - Number(a.signedInAt))
      .map(({ name }) => name)
  const measureHomes = directoryDisk(live.config.accounts.homes)
  const warning = async () => {
    const use = homes.usesHelpers ? undefined : await measureHomes()
    if (use === undefined) return null
    sizes.noteDiskUse(use.fileSystem)
    return homesWarning(use.fileSystem, live.config.accounts.homes)
  }
  const warnings = warnOfFullHomes({
    isMailOn: () => live.config.mail.host !== undefined,
    warning,
    recipients: () => holdersOfUsage(owners(), signIn),
    send: (user, occasion, text) =>
      outbox.add({
        occasion,
        user,
        kind: 'disks',
        subject: text.slice(0, text.indexOf('. ')),
        lines: [text, 'The dashboard shows which users take the space.'],
        page: '/admin',
      }),
  })
  const quotas = new SetQuotas({ live, owners, limits: userLimits, launcher, log })
  return {
    routes(api) {
      diskRoutes(api, { disks, measureAs })
      diskOverviewRoutes(api, {
        stored: disks.all,
        sizes: homes.usesHelpers ? undefined : sizes,
        owners,
        homesWarning: warning,
        teams:
          directory === undefined ? undefined : { directory, measure: directoryDisk(directory) },
      })
    },
    tasks: homes.usesHelpers ? [] : [warnings, quotas],
  }
}

/** Returns the administrators among these users, and those whose role has the right `usage`. */
async function holdersOfUsage(
  users: readonly string[],
  { accounts, roles }: DisksDeps['signIn'],
): Promise<readonly string[]> {
  const holders: string[] = []
  for (const user of users) {
    const admission = await accounts.judge(user)
    if (!admission.admitted) continue
    if (admission.role === 'administrator' || (await roles.heldBy(user)).reachOf('usage'))
      holders.push(user)
  }
  return holders
}
