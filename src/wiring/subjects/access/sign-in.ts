import type { Api } from '../../../api/api.ts'
import { documentRoutes } from '../../../api/document.ts'
import { signInFailures } from '../../../api/sign-in/failure-limits.ts'
import { meRoutes } from '../../../api/sign-in/me.ts'
import { passwordRoutes } from '../../../api/sign-in/sign-in-password.ts'
import { proxiedRoutes } from '../../../api/sign-in/sign-in-proxied.ts'
import { queueRoutes } from '../../../api/sign-in/queued-sign-in.ts'
import { SignInQueue } from '../../../api/sign-in/sign-in-queue.ts'
import { samlRoutes } from '../../../api/sign-in/sign-in-saml.ts'
import type { SignInWays } from '../../../api/sign-in/sign-in-ways.ts'
import { signInRoutes } from '../../../api/sign-in/sign-in.ts'
import { signOutRoutes } from '../../../api/sign-in/sign-out.ts'
import { siteRoutes } from '../../../api/site/site.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import { recordLostGroups } from '../../../audit/lost-groups.ts'
import { accountCache } from '../../../auth/account-access.ts'
import { AssignedAccounts } from '../../../auth/accounts/assigned-accounts.ts'
import { AssigningSignIn } from '../../../auth/accounts/assigning-sign-in.ts'
import { FirstAccounts } from '../../../auth/accounts/first-accounts.ts'
import { Arrivals } from '../../../auth/arrivals.ts'
import type { Clients } from '../../../auth/clients.ts'
import { configuredLifetimes, SignInCookie } from '../../../auth/credentials.ts'
import { provideAccounts, requireAccount } from '../../../auth/openid/account-sources.ts'
import { configuredProvider } from '../../../auth/openid/configured-provider.ts'
import { OpenIdSignIn } from '../../../auth/openid/openid-sign-in.ts'
import { OpenIdSignOut } from '../../../auth/openid/openid-sign-out.ts'
import { RenewClaims } from '../../../auth/openid/renew-claims.ts'
import { ProviderUsers } from '../../../auth/openid/users.ts'
import { PageKeys } from '../../../auth/page-keys.ts'
import { noteRoleWork } from '../../../auth/roles/role-work.ts'
import { Roles } from '../../../auth/roles/roles.ts'
import { SamlSignIn } from '../../../auth/saml/saml-sign-in.ts'
import { verifyInThread } from '../../../auth/saml/verify-in-thread.ts'
import { SealedText } from '../../../auth/sealed-text.ts'
import { DisabledAccounts } from '../../../auth/disabled-accounts.ts'
import { EndSignIns, SignIns } from '../../../auth/sign-ins.ts'
import { SignOuts } from '../../../auth/sign-outs.ts'
import { Terms } from '../../../auth/terms.ts'
import { followMethod } from '../../../auth/users/follow-method.ts'
import { LIST_CHANGES } from '../../../auth/users/former-home.ts'
import { KnownUsers } from '../../../auth/users/known-users.ts'
import { RememberLocks } from '../../../auth/users/remember-locks.ts'
import { UserAccess } from '../../../auth/users/user-access.ts'
import type { User } from '../../../auth/users/user.ts'
import { dataPaths } from '../../../config.ts'
import { requiredGroups, usesProvider } from '../../../config/tables/auth-table.ts'
import type { Tickets } from '../../../credentials/kerberos/tickets.ts'
import { PostgresAcceptedTerms } from '../../../database/stores/auth/accepted-terms.ts'
import { PostgresOpenIdSignIns } from '../../../database/stores/auth/openid-sign-ins.ts'
import { PostgresOpenIdUsers } from '../../../database/stores/auth/openid-users.ts'
import { PostgresProviderStore } from '../../../database/stores/auth/provider-store.ts'
import { roleWorkStore } from '../../../database/stores/auth/role-work.ts'
import { PostgresSamlRequests } from '../../../database/stores/auth/saml-requests.ts'
import { SignInLinks } from '../../../database/stores/auth/sign-in-links.ts'
import { PostgresSignInMethod } from '../../../database/stores/auth/sign-in-method.ts'
import { PostgresSignOuts } from '../../../database/stores/auth/sign-outs.ts'
import { assignmentStore } from '../../../database/stores/users/assignment-store.ts'
import { PostgresUserChanges } from '../../../database/stores/users/user-changes.ts'
import { PostgresUserStore } from '../../../database/stores/users/user-store.ts'
import type { ApiForwarder } from '../../../gateway/proxy/api-forwarder.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import {
  canonicalName,
  findAccount,
  nameService,
  refreshAccounts,
  setAccountSources,
} from '../../../system/accounts/accounts.ts'
import { idRange } from '../../../system/accounts/id-range.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { Tally } from '../../../system/tally.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import { homeOf } from '../files/homes.ts'

interface SignInDeps {
  readonly clients: Clients
  readonly launcher: LauncherClient
  /** Runs a script in the home of a user, and returns its output. */
  readonly runInHome: (user: string, script: string) => Promise<string>
  readonly apiForwarder: ApiForwarder
  readonly tickets: Tickets
  readonly audit: Audit
  /** Called when a name loses its account, as by a release or an erasure. */
  readonly onUnbound: (user: string) => void
  /** The source of accounts. The default is the name service. */
  readonly system?: Parameters<AssignedAccounts['completing']>[0]
}

export type SignInSubject = ReturnType<typeof wireSignIn>

type Identity = ReturnType<typeof identifyUsers>

/** Signing in and out, the access of users, and what a signed-in user first asks about the site. */
export function wireSignIn(opened: OpenedNode, deps: SignInDeps) {
  const { live, node, version, clusterKey, database, log } = opened
  const { config } = live
  const { clients, launcher, apiForwarder, tickets, audit } = deps
  const { clientOf, isSecure, isFromPeer, proxiedUser } = clients
  const identity = identifyUsers(opened, deps)
  const { users, claims, accounts, signIns, signOuts, cookie, lifetimes } = identity
  const { firstAccounts, assigned, isAssigned, nameOf } = identity
  const renewals = new PostgresProviderStore({ database })
  const { renewClaims, openId, openIdSignOut } = openIdMethod(opened, { identity, renewals, audit })
  const saml = new SamlSignIn({
    live,
    clusterKey,
    log,
    answered: new PostgresSamlRequests({ database }),
    verify: verifyInThread(),
  })
  const arrivals = new Arrivals({
    signIns,
    access: accounts,
    users,
    provider: renewals,
    claims,
    audit,
    firstAccounts,
    isAssigned,
    nameOf,
    onlyReads(groups) {
      const [readers, required] = [live.config.auth.reader_group, live.config.auth.required_group]
      const isIn = (named: typeof readers) =>
        requiredGroups(named).some((group) => groups.includes(group))
      return isIn(readers) && !isIn(required)
    },
    requireAccount: (user) => requireAccount(user, live.config.auth.openid_accounts),
  })
  const ways = (): SignInWays => ({
    method: config.auth.method,
    signInUrl: live.config.auth.sign_in_url ?? null,
    signOutUrl: live.config.auth.sign_out_url ?? null,
    linkCommand: ownCommand('sign-in'),
  })
  const signInLinks = new SignInLinks({ database })
  const terms = new Terms({ live, store: new PostgresAcceptedTerms({ database }) })
  const queue = new SignInQueue()
  const locks = new RememberLocks({ directory: dataPaths(config).lockedUsers, users, log })
  const wrongSecrets = new Tally(['sign-in', 'token'])
  const perMinute = () => live.config.api.sign_ins_per_minute
  const { failures, accountFailures } = signInFailures({ perMinute, clientOf, wrongSecrets, log })
  return {
    users,
    claims,
    accounts,
    assigned,
    isAssigned,
    nameOf,
    signIns,
    signOuts,
    lifetimes,
    arrivals,
    ways,
    signInLinks,
    terms,
    wrongSecrets,
    roles: identity.roles,
    readUsers: () => identity.readUsers().then(() => locks.restore()),
    pageKeys: new PageKeys({ clusterKey, signOuts, lifetimes }),
    routes(api: Api) {
      documentRoutes(api, { version, cookie })
      const shared = { arrivals, queue, node, failures, ways, isSecure, clientOf, log }
      const forwarding = { apiForwarder, isFromPeer }
      signInRoutes(api, { ...shared, signInLinks, openId, openIdSignOut, signIns, audit })
      passwordRoutes(api, { ...shared, ...forwarding, launcher, tickets, accountFailures })
      proxiedRoutes(api, { ...shared, proxiedUser })
      samlRoutes(api, { ...shared, saml, signIns })
      queueRoutes(api, { ...shared, ...forwarding })
      signOutRoutes(api, { signIns, isSecure, clientOf, audit })
      meRoutes(api, { host: node, live, version, ways, accounts, homeOf })
      siteRoutes(api, { live, terms, audit, clientOf })
    },
    tasks: [
      new EndSignIns({ signIns }),
      accounts,
      locks,
      identity.noteRoleWork,
      ...(config.auth.method === 'openid' ? [renewClaims] : []),
      ...(assigned ? [assigned] : []),
    ],
  }
}

/** Creates what all sign-in methods share: the known users, their accounts and their sign-ins. */
function identifyUsers(opened: OpenedNode, deps: SignInDeps) {
  const { live, clusterKey, database, log } = opened
  const { config } = live
  const { clients, audit } = deps
  const lifetimes = configuredLifetimes(live)
  const claims = new ProviderUsers({ store: new PostgresOpenIdUsers({ database }) })
  const hasProvider = usesProvider(config.auth.method)
  const isFree = async (name: string): Promise<boolean> => {
    await users.readSome([name])
    return users.get(name)?.uid == null
  }
  const disabled = new DisabledAccounts((names) => deps.launcher.findDisabled(names))
  const cache = accountCache(live, log, recordLostGroups(audit, isFree), disabled)
  const lookUpAgain = async (name: string): Promise<void> => {
    await refreshAccounts()
    await cache.lookUpNow(name)
  }
  const onChange = async (user: User, before: User | undefined): Promise<void> => {
    const { name, uid, signedInAt, revokedAt } = user
    if (Number(revokedAt) > Number(before?.revokedAt ?? 0)) signIns.closeByToken(name)
    if (before?.uid != null && uid !== before.uid) deps.onUnbound(name)
    const isOutdated = uid !== before?.uid || Number(signedInAt) !== Number(before.signedInAt)
    // The node at which the user has signed in knows a newer account and newer groups.
    const isInUse = cache.cachedAccount(name) !== undefined || (hasProvider && before !== undefined)
    if (isOutdated && isInUse) await lookUpAgain(name)
    await signIns.closeRefused(name)
  }
  const changes = new PostgresUserChanges({ database })
  const users = new KnownUsers({
    store: new PostgresUserStore({ database }),
    // If a source of accounts does not answer, the task that ends sign-ins tries again.
    onChange: (user, before) => void onChange(user, before).catch(() => undefined),
    lockAgain: async (name, lock): Promise<User | undefined> => {
      await signIns.signOutEverywhere(name)
      const user = await changes.lockAgain(name, lock)
      if (user === undefined) return undefined
      const { reason, by } = lock
      const details = { reason, by, repeated: 'The database had lost this lock.' }
      audit.record({ action: 'user.locked', user: name, details })
      return user
    },
    log,
  })
  const { firstAccounts, source, nameOf, assigned, isAssigned } = newAccounts(opened, deps, users)
  if (hasProvider) provideAccounts(live, claims, source)
  else if (assigned) setAccountSources(() => [source])
  const accounts = new UserAccess({
    accounts: cache,
    users,
    findAccount: config.auth.method === 'link' ? undefined : findAccount,
    claimsLast: () => (hasProvider ? lifetimes().absolute : undefined),
    auth: () => live.config.auth,
    providerGroups: async (name) => (await claims.find(name))?.groups,
    listHome: (name) => deps.runInHome(name, LIST_CHANGES),
    acceptHome: (name) => changes.acceptHome(name),
    log,
  })
  const signOuts = new SignOuts({
    store: new PostgresSignOuts({ database }),
    onSignedOut: ({ user }) => signIns.closeSignedOut(user),
  })
  const roleWork = roleWorkStore(database)
  const cookie = new SignInCookie({ clusterKey })
  const signIns: SignIns = new SignIns({
    cookie,
    signOuts,
    accounts,
    lifetimes,
    readAgain: (name) => users.readSome([name]).then(() => lookUpAgain(name)),
    canonicalName: nameOf,
    proxiedUser: clients.proxiedUser,
    // Pages of web apps can set cookies for the domain that they share with Atelier.
    onlySecure: (request) => config.routing.app_domain !== undefined && clients.isSecure(request),
  })
  return {
    users,
    claims,
    accounts,
    firstAccounts,
    assigned,
    isAssigned,
    nameOf,
    signIns,
    signOuts,
    cookie,
    lifetimes,
    roles: new Roles({ live, accounts: cache, users, work: roleWork }),
    noteRoleWork: noteRoleWork({ live, accounts: cache, store: roleWork }),
    readUsers: () =>
      followMethod({
        store: new PostgresSignInMethod({ database }),
        changes,
        users,
        hasProvider,
        claimsLast: lifetimes().absolute,
        plainClaimsLast: live.config.auth.confirmation_seconds * 1000,
        doubtLasts: live.config.auth.openid_doubt_seconds * 1000,
        log,
      }),
  }
}

/** Creates what gives accounts to new users: from `accounts.uids`, or else by the site's program. */
function newAccounts(
  { live, database, log }: OpenedNode,
  { launcher, audit, system = nameService }: SignInDeps,
  users: KnownUsers,
) {
  const range = idRange(live.config.accounts.uids)
  const store = assignmentStore(database)
  const isAssigned = async (name: string) => (await store.list({ name, isGroup: false })).length > 0
  if (range === undefined) {
    const createAccount: LauncherClient['createAccount'] = (user) => launcher.createAccount(user)
    const firstAccounts = new FirstAccounts({ live, users, createAccount, audit })
    return { firstAccounts, source: system, nameOf: canonicalName }
  }
  const assigned = new AssignedAccounts({ live, store, server: launcher.accounts, log })
  const firstAccounts = new AssigningSignIn({ live, range, assigned, store, users, system, audit })
  const nameOf = (sent: string) => firstAccounts.nameOf(sent)
  return { firstAccounts, source: assigned.completing(system), nameOf, assigned, isAssigned }
}

interface OpenIdDeps {
  readonly identity: Identity
  readonly renewals: PostgresProviderStore
  readonly audit: Audit
}

function openIdMethod(
  { live, clusterKey, database, log }: OpenedNode,
  { identity, renewals, audit }: OpenIdDeps,
) {
  const { claims, users, signIns, nameOf } = identity
  const provider = configuredProvider({ live })
  const openId = new OpenIdSignIn({ live, clusterKey, provider, claims, users, nameOf, log })
  return {
    openId,
    openIdSignOut: new OpenIdSignOut({
      live,
      clusterKey,
      provider,
      renewals,
      users,
      signIns,
      log,
      store: new PostgresOpenIdSignIns({ database }),
    }),
    renewClaims: new RenewClaims({
      live,
      provider,
      users,
      claims,
      signIns,
      audit,
      log,
      store: renewals,
      sealed: new SealedText({ clusterKey }),
      identityIn: (answer) => openId.identityIn(answer),
    }),
  }
}
