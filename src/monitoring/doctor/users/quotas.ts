import { enforcesQuotas, QUOTA_MANUAL } from '../../../system/linux/disk-quota.ts'
import { type Check, ok, skipped, warning } from '../check.ts'
import { findRemoteMount } from './home-mount.ts'
import { requireLocalHomes } from './local-homes.ts'

/** Checks whether the kernel can keep one user from filling the disk of the homes. */
export const quotas: Check = {
  name: 'quotas',
  area: 'users',
  looksAt: 'the disk quotas of the home directories (disk_mib)',
  async run({ config }) {
    requireLocalHomes(config)
    const { homes } = config.accounts
    const hasLimit = Object.values(config.limits).some((table) => table.disk_mib)
    const mount = findRemoteMount(homes)
    if (mount !== undefined) {
      const where = `${homes} is on ${mount.source}, so only that server can set quotas.`
      return hasLimit
        ? warning(
            `${where} disk_mib has an effect only if a node runs there.`,
            `Run the doctor on that server, or set the quotas there: ${QUOTA_MANUAL}`,
          )
        : skipped(where)
    }
    if (enforcesQuotas(homes))
      return ok(
        `The kernel enforces quotas in ${homes}${hasLimit ? ', and Atelier sets them' : '. To limit each user, set disk_mib in [limits]'}.`,
      )
    const risk = `The file system of ${homes} has no quotas, so one user can fill it.`
    const fix = `Turn them on. They need Perl and Linux 5.14: ${QUOTA_MANUAL}`
    return hasLimit ? warning(`${risk} disk_mib has no effect.`, fix) : skipped(`${risk} ${fix}`)
  },
}
