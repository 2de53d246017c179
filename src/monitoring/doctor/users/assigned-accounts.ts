import { readFile } from 'node:fs/promises'
import { linuxName } from '../../../system/accounts/linux-name.ts'
import type { Config } from '../../../config.ts'
import { clustersOfType } from '../../../config/launcher-clusters.ts'
import { requiredGroups, usesProvider } from '../../../config/tables/auth-table.ts'
import { AtelierError } from '../../../errors.ts'
import type { ServerAccounts } from '../../../launcher/service/accounts/assignment.ts'
import { idRange } from '../../../system/accounts/id-range.ts'
import { type Check, failed, type Finding, ok, warning } from '../check.ts'

const SEE = 'docs/administrators/accounts.md lists the conflicts, and how to resolve each.'

/** Checks the accounts and groups that Atelier creates, without creating one. */
export const assignedAccounts: Check = {
  name: 'accounts',
  area: 'users',
  looksAt: 'the accounts and groups that Atelier creates (accounts.uids)',
  dependsOn: ['launcher'],
  isFor: (config) => config.accounts.uids !== undefined,
  async run({ config, launcher, life }) {
    const files = ['/etc/subuid', '/etc/subgid'].map((file) =>
      readFile(file, 'utf8').catch(() => ''),
    )
    const risks = findRisks(config, (await Promise.all(files)).join('\n'))
    const found =
      (await life()) === 'runs' ? await examine(config, launcher.accounts) : ok('The settings fit.')
    if (found.result !== 'ok' || risks.length === 0) return found
    return warning(risks.map(({ says }) => says).join(' '), risks.map(({ mend }) => mend).join(' '))
  },
}

async function examine({ accounts }: Config, server: ServerAccounts): Promise<Finding> {
  const groups = accounts.groups.map(linuxName)
  try {
    const all = (await server.list()).filter(({ assignment }) => assignment.name !== null)
    const broken = all.find(({ problem }) => problem !== null)
    if (broken)
      return failed(`Atelier cannot set up ${broken.assignment.name}. ${broken.problem}`, SEE)
    for (const name of groups) await server.propose({ name, isGroup: true })
    await server.propose({ name: 'atelier-doctor-trial', isGroup: false })
    const { length } = all.filter(({ assignment }) => !assignment.isGroup)
    return ok(`Accounts on this server: ${length}. Groups: ${groups.join(', ') || 'none'}.`)
  } catch (error) {
    if (!(error instanceof AtelierError) || error.code !== 'ACCOUNT_REFUSED') throw error
    return failed(error.message, SEE)
  }
}

/** Returns the warnings about a configuration. `subordinate` has the lines of subuid(5) and subgid(5). */
export function findRisks(config: Config, subordinate: string): readonly Finding[] {
  const { auth, accounts, cluster, launcher } = config
  const { first = 0, last = 0 } = idRange(accounts.uids) ?? {}
  const [batch] = [...clustersOfType(config, 'slurm'), ...clustersOfType(config, 'grid-engine')]
  const [holder] =
    subordinate
      .split('\n')
      .map((line) => line.split(':'))
      .find(([, start, count]) => Number(start) <= last && Number(start) + Number(count) > first) ??
    []
  const rules = [requiredGroups(auth.required_group), auth.openid_domains, auth.oauth_organisations]
  return [
    batch !== undefined &&
      auth.method !== 'pam' &&
      warning(
        `The cluster ${batch} does not know the accounts that Atelier creates, because they exist only on Atelier's nodes.`,
        "Slurm and Grid Engine need accounts from the site's directory, such as LDAP.",
      ),
    holder !== undefined &&
      warning(
        `The subordinate ids of ${holder} overlap accounts.uids, so ${holder} could read users' files from a rootless container.`,
        'Move that range in /etc/subuid and /etc/subgid.',
      ),
    usesProvider(auth.method) &&
      rules.flat().length === 0 &&
      warning('Every user of the identity provider gets an account.', 'Set auth.required_group.'),
    cluster.enabled &&
      launcher.home_marker === undefined &&
      warning(
        'A node without the shared homes would create new homes on its own disk.',
        'Set launcher.home_marker.',
      ),
  ].filter((each) => each !== false)
}
