import { WITHOUT_CGROUP } from '../launcher/unenforced-limits.ts'
import { clustersOfType } from './launcher-clusters.ts'
import type { Config } from './schema.ts'

/** Tells an administrator how Atelier gets cgroups. */
export const CGROUPS_FIX =
  'Run Atelier with its systemd units, or start it with: systemd-run --user --scope -p Delegate=yes COMMAND. A container needs a writable /sys/fs/cgroup.'

/** Returns the types of limits that need a cgroup, and that the configuration sets for work on this server. */
export function configuredLimits(config: Config): string[] {
  const local = clustersOfType(config, 'local')
  if (local.length === 0) return []
  const tables: readonly Partial<Record<string, unknown>>[] = [
    ...Object.values(config.limits),
    ...Object.values(config.profiles).filter(({ cluster }) => !cluster || local.includes(cluster)),
  ]
  const isSet = (key: string) => tables.some((table) => table[key] !== undefined)
  return WITHOUT_CGROUP.filter(({ key }) => isSet(key)).map(({ type }) => type)
}
