import { type Account, findAccount } from '../../../system/accounts/accounts.ts'
import { invalidRequest } from '../../service/plugin-error.ts'

/** Finds the accounts that jobs may run as. */
export class JobAccounts {
  readonly #policy: Omit<JobPolicy, 'serverUid' | 'serverGid'>
  readonly #serverUser: string | undefined
  #server: Account | undefined

  /** `serverUser` is the account that connects to the jobs' sockets. It cannot have jobs itself. */
  constructor({
    serverUser,
    ...policy
  }: Omit<JobPolicy, 'serverUid' | 'serverGid'> & { readonly serverUser: string | undefined }) {
    this.#policy = policy
    this.#serverUser = serverUser
  }

  /** The group with access to the jobs' sockets; undefined if only the plugin's own account needs access. */
  get serverGid(): number | undefined {
    return this.#server?.gid
  }

  /** Looks up the accounts that all jobs depend on. Throws a PluginError if no job could ever start. */
  async start(): Promise<void> {
    const { ownUid, onlyUser } = this.#policy
    // Without root, the server has the same account, so there is no need to share files with a group.
    if (ownUid === 0 && this.#serverUser !== undefined) {
      this.#server = await findAccount(this.#serverUser)
      if (this.#server === undefined) {
        const message = `The account ${this.#serverUser} does not exist on this server, but Atelier needs it to connect to jobs.`
        throw invalidRequest(message)
      }
    }
    if (onlyUser !== undefined) await this.find(onlyUser)
  }

  /**
   * Returns the account of a job's user. Throws a PluginError with a message for the user if this account may not have
   * jobs.
   */
  async find(user: string): Promise<Account> {
    const account = await findAccount(user)
    const server = { serverUid: this.#server?.uid, serverGid: this.#server?.gid }
    const policy = { ...this.#policy, ...server }
    const reason = refusal(user, account, policy)
    if (account !== undefined && reason === undefined) return account
    throw invalidRequest(reason ?? '')
  }
}

/** The rules for the accounts that may have jobs. */
interface JobPolicy {
  /** The uid of the plugin's own account. */
  readonly ownUid: number
  /** The only account that may have jobs; undefined if several may. */
  readonly onlyUser: string | undefined
  /** Accounts with a smaller uid are system accounts. Only `onlyUser` may be one. */
  readonly minimumUid: number
  /** The uid of the nodes' account, which cannot have sessions; undefined if there is none. */
  readonly serverUid: number | undefined
  /** The group of that account, which has access to the sockets of all jobs. */
  readonly serverGid: number | undefined
}

/** Returns why `user` may not have jobs, as a message for the user. Undefined if there is no reason. */
export function refusal(
  user: string,
  account: Account | undefined,
  { ownUid, onlyUser, minimumUid, serverUid, serverGid }: JobPolicy,
): string | undefined {
  if (onlyUser !== undefined && user !== onlyUser) {
    return `This Launcher only starts jobs as ${onlyUser}, not as ${user}.`
  }
  if (account === undefined) return `The account ${user} does not exist on this server.`
  if (account.uid === 0) return 'Jobs cannot run as root. Use another account.'
  if (ownUid !== 0) {
    if (account.uid === ownUid) return undefined
    return `This Launcher does not run as root, so it cannot start jobs as ${user}.`
  }
  if (account.uid === serverUid) {
    return `Jobs cannot run as ${user}, which is the account of the server itself. Use another account.`
  }
  if (account.gid === serverGid) {
    return `Jobs cannot run as ${user}, because it has the same group as the account of the server. An administrator must give the account in node.user its own group.`
  }
  if (onlyUser === undefined && account.uid < minimumUid) {
    return `Jobs cannot run as ${user}, because it is a system account (uid ${account.uid} is below ${minimumUid}). Use another account.`
  }
  return undefined
}
