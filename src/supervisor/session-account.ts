import { chooseSessionAccount } from '../system/accounts/accounts.ts'
import { isMultiUser } from '../config/session-users.ts'
import type { StartContext } from './start-context.ts'

/**
 * Returns the account that sessions run as, or undefined if each user has their own. Under root, it prints the choice
 * and the reason.
 */
export async function sessionAccount(context: StartContext): Promise<string | undefined> {
  const { live, environment, root, self, print } = context
  if (isMultiUser(live.config)) {
    if (!root) throw new Error(needsRoot(live.config.auth.method))
    print('Sessions run as the account of their user.')
    return undefined
  }
  const { account, why } = await chooseSessionAccount({
    configured: live.config.launcher.user,
    sudoUser: environment['SUDO_USER'],
    self,
    root,
  })
  if (root) print(`Sessions run as ${account.name} (${why}).`)
  return account.name
}

function needsRoot(method: string): string {
  return `With auth.method = "${method}" sessions run as their users' own accounts, which needs root. Start Atelier as root, or set auth.method = "link".`
}
