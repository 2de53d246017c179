import type { diskStore } from '../../database/stores/files/disk-store.ts'
import type { RunAs } from '../../environments/versions.ts'
import type { Log } from '../../log.ts'
import { diskScript, type DiskUse, isStuckInTeams, parseDiskUse } from './disk-use.ts'
import { diskWarning, teamWarnings } from './disk-warnings.ts'

/** How old a reading may be, in ms: for a page; for an IDE with and without a warning, and if each reading keeps a helper running. */
const FRESH_MS = { page: 15_000, warned: 60_000, calm: 5 * 60_000, helper: 30 * 60_000 }
/** How long to wait after a folder did not respond, in ms: each attempt leaves a process that cannot be killed. */
const REST_MS = 10 * 60_000

/** Reads the disk use of users as their accounts, and only when they ask. `runAs` returns the output so far at its limit. */
export function diskReadings(deps: {
  readonly store: ReturnType<typeof diskStore<DiskUse>>
  readonly runAs: RunAs
  readonly program: () => string | undefined
  readonly teamsDirectory?: string | undefined
  /** The file servers, if they run in helpers. */
  readonly helpers: { isInUse(user: string): boolean } | undefined
  readonly log: Pick<Log, 'warn'>
  readonly now?: () => number
}) {
  const { store, runAs, program, helpers, log, now = () => performance.now() } = deps
  /** This node's last attempt for each user. `at` is infinite while it runs, and in the future during a rest. */
  const attempts = new Map<string, { at: number; done: Promise<void> }>()
  const read = async (user: string): Promise<number> => {
    const printed = await runAs(user, diskScript(program(), deps.teamsDirectory))
    const use = parseDiskUse(printed)
    if (use === undefined) return REST_MS
    if (program() !== undefined && use.bytes === null)
      log.warn(
        { user, output: printed.split('ATELIER-TEAM')[0]?.slice(-200) },
        'disks.quota_program printed no quota',
      )
    return store.put(user, use).then(() => (isStuckInTeams(printed) ? REST_MS : 0))
  }
  return {
    all: () => store.list(null),
    /** Returns the user's last reading, and renews an old one. In the background, the caller does not wait for that. */
    async of(user: string, isBackground: boolean) {
      const [last] = await store.list(user)
      const isWarned = last && (diskWarning(last.use) ?? teamWarnings(last.use)[0])
      const state = isWarned ? 'warned' : 'calm'
      const freshMs = FRESH_MS[isBackground ? (helpers ? 'helper' : state) : 'page']
      if (last !== undefined && last.ageMs < freshMs) return last
      // A quota alone starts no job on the cluster. An IDE gets no old reading, because its warning would never end.
      if (helpers?.isInUse(user) === false) return isBackground ? undefined : last
      if (now() - (attempts.get(user)?.at ?? -Infinity) >= freshMs) {
        const done = read(user)
          .catch((err: unknown) => log.warn({ err, user }, 'disk use could not be read'))
          .then((restMs): void => void attempts.set(user, { at: now() + (restMs ?? 0), done }))
        attempts.set(user, { at: Infinity, done })
      }
      if (isBackground) return last
      await attempts.get(user)?.done
      return (await store.list(user))[0]
    },
  }
}
