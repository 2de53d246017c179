import { ensureAccount, findAccount, type Account } from './accounts.ts'

/** The configuration keys that name the accounts of the node and of sessions. */
interface Keys {
  readonly node: { readonly user: string }
  readonly launcher: { readonly user?: string | undefined }
}

/**
 * Returns the account that a node runs as if root starts Atelier (node.user). Throws an error with a clear message if
 * the account does not exist or is not allowed: root, or the account of sessions.
 */
export async function nodeAccount(config: Keys): Promise<Account> {
  const { user } = config.node
  const account = await findAccount(user)
  if (account !== undefined) return checked(account, config)
  throw new Error(
    `The account ${user} (node.user) does not exist, but the node must not run as root. Create it with: useradd --system --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin ${user}`,
  )
}

/** Like `nodeAccount`, but creates a missing account. Only root can do so. */
export async function ensureNodeAccount(config: Keys): Promise<Account> {
  return checked((await ensureAccount(config.node.user, 'service')).account, config)
}

function checked(account: Account, { launcher }: Keys): Account {
  if (account.uid === 0) {
    throw new Error('node.user is root, but a node needs an account without privileges.')
  }
  if (account.name === launcher.user) {
    throw new Error(
      `Sessions cannot run as ${account.name}, the account of the node and the database. Set launcher.user or node.user to another account.`,
    )
  }
  return account
}
