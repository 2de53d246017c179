import type { Config } from '../../../config.ts'
import { CheckSkipped } from '../check-skipped.ts'

/** Throws a CheckSkipped if all sessions and jobs run in pods, so that this server needs no home directories. */
export function requireLocalHomes({ launcher }: Pick<Config, 'launcher'>): void {
  // Without a default cluster, the Launcher adds the cluster Local.
  const isAllInPods =
    launcher.default_cluster !== undefined &&
    Object.values(launcher.clusters).every(({ type }) => type === 'kubernetes')
  if (isAllInPods) {
    throw new CheckSkipped('All sessions and jobs run in pods, which mount their own homes.')
  }
}
