import { findAccount, groupsOf } from '../../../system/accounts/accounts.ts'
import { isMultiUser } from '../../../config/session-users.ts'
import { requiredGroups, usesProvider } from '../../../config/tables/auth-table.ts'
import { SSSD_CURE, sssdOutage } from '../../../system/accounts/sssd.ts'
import { failed, ok, skipped, type Check } from '../check.ts'
import { accountLookedAt } from './checked-account.ts'

/** Checks whether the configuration allows sessions for the account. */
export const user: Check = {
  name: 'user',
  area: 'users',
  looksAt: 'whether the account may have sessions: uid, groups',
  async run(context) {
    const { config } = context
    const outage = await sssdOutage()
    if (outage !== undefined) return failed(outage, SSSD_CURE)
    if (context.user !== undefined && (await findAccount(context.user)) === undefined) {
      return failed(
        `The account ${context.user} does not exist on this server.`,
        'Create it with useradd --create-home --key HOME_MODE=0700, or check the name service (LDAP, SSSD): getent passwd NAME',
      )
    }
    const { name, uid } = await accountLookedAt(context)
    const { minimum_uid: least } = config.launcher
    if (uid === 0 || (isMultiUser(config) && uid < least)) {
      return failed(
        `${name} has the uid ${uid}. System accounts cannot have sessions.`,
        `Use another account. If this is a user's account, set launcher.minimum_uid = ${uid} (never 0).`,
      )
    }
    const { admin_group: admin } = config.auth
    const allowed = requiredGroups(config.auth.required_group)
    const groups = await groupsOf(name, [allowed, admin ?? []].flat())
    if (allowed.length > 0 && !allowed.some((group) => groups.includes(group))) {
      const required = allowed.join(' or ')
      if (usesProvider(config.auth.method)) {
        return skipped(
          `${name} is not in the group ${required} of this server, but the identity provider can name it too.`,
        )
      }
      return failed(
        `${name} is not in the group ${required}, so this account may not sign in.`,
        `Add the account: gpasswd --add ${name} ${allowed[0]}`,
      )
    }
    if (groups.length === 0) return skipped(`The groups of ${name} are unknown.`)
    const role = admin !== undefined && groups.includes(admin) ? 'an administrator' : 'a user'
    return ok(`${name} (uid ${uid}) may have sessions, as ${role}.`)
  },
}
