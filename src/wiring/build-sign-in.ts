import type { SignInWays } from '../api/sign-in/sign-in-ways.ts'
import { chainKey } from '../audit/chain.ts'
import { recordLostGroups } from '../audit/lost-groups.ts'
import { accountCache } from '../auth/account-access.ts'
import { AppCookie } from '../auth/app-passes.ts'
import { Arrivals } from '../auth/arrivals.ts'
import { identifyClients } from '../auth/clients.ts'
import { configuredLifetimes, SignInCookie } from '../auth/credentials.ts'
import { provideAccounts, requireAccount } from '../auth/openid/account-sources.ts'
import { OpenIdSignIn } from '../auth/openid/openid-sign-in.ts'
import { OpenIdSignOut } from '../auth/openid/openid-sign-out.ts'
import { configuredProvider } from '../auth/openid/configured-provider.ts'
import { RenewClaims } from '../auth/openid/renew-claims.ts'
import { ProviderUsers } from '../auth/openid/users.ts'
import { Roles } from '../auth/roles/roles.ts'
import { SamlSignIn } from '../auth/saml/saml-sign-in.ts'
import { verifyInThread } from '../auth/saml/verify-in-thread.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { EndSignIns, SignIns } from '../auth/sign-ins.ts'
import { PageKeys } from '../auth/page-keys.ts'
import { SignOuts } from '../auth/sign-outs.ts'
import { followMethod } from '../auth/users/follow-method.ts'
import { KnownUsers } from '../auth/users/known-users.ts'
import { PersonalData } from '../auth/users/personal-data.ts'
import { UserAccess } from '../auth/users/user-access.ts'
import { UserAdministration } from '../auth/users/user-administration.ts'
import type { User } from '../auth/users/user.ts'
import { usesProvider } from '../config/tables/auth-table.ts'
import { PostgresAuditStore } from '../database/stores/audit/audit-store.ts'
import { PostgresOpenIdSignIns } from '../database/stores/auth/openid-sign-ins.ts'
import { PostgresOpenIdUsers } from '../database/stores/auth/openid-users.ts'
import { PostgresPersonalRows } from '../database/stores/users/personal-rows.ts'
import { PostgresProviderStore } from '../database/stores/auth/provider-store.ts'
import { PostgresSamlRequests } from '../database/stores/auth/saml-requests.ts'
import { PostgresSignInMethod } from '../database/stores/auth/sign-in-method.ts'
import { PostgresSignOuts } from '../database/stores/auth/sign-outs.ts'
import { PostgresUserChanges } from '../database/stores/users/user-changes.ts'
import { PostgresUserStore } from '../database/stores/users/user-store.ts'
import { findAccount, refreshAccounts, setAccountSources } from '../system/accounts/accounts.ts'
import { ownCommand } from '../system/own-command.ts'
import { Tally } from '../system/tally.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { type AccountsNode, buildAccounts } from './build-accounts.ts'

/** The services that identify users and clients. Nothing is started. */
export type SignInServices = ReturnType<typeof buildSignIn>

type SignInNode = AccountsNode &
  Pick<OpenedNode, 'clusterKey' | 'hops'> & {
    /** Called when a name loses its account, as by a release or an erasure. */
    readonly onUnbound?: (user: string) => void
  }

/** Creates the services that identify users and clients. */
export function buildSignIn(opened: SignInNode) {
  const { live, clusterKey, hops, database, audit, log } = opened
  const { config } = live
  const clients = identifyClients(config, hops)
  const lifetimes = configuredLifetimes(live)
  const claims = new ProviderUsers({ store: new PostgresOpenIdUsers({ database }) })
  const hasProvider = usesProvider(config.auth.method)
  const isFree = async (name: string): Promise<boolean> => {
    await users.readSome([name])
    return users.get(name)?.uid == null
  }
  const cache = accountCache(live, log, recordLostGroups(audit, isFree))
  const lookUpAgain = async (name: string): Promise<void> => {
    await refreshAccounts()
    // Twice, because the first call may join a lookup that has read the earlier claims.
    await cache.lookUpNow(name)
    await cache.lookUpNow(name)
  }
  const onChange = async (user: User, before: User | undefined): Promise<void> => {
    const { name, uid, signedInAt, revokedAt } = user
    if (Number(revokedAt) > Number(before?.revokedAt ?? 0)) signIns.closeByToken(name)
    if (before?.uid != null && uid !== before.uid) opened.onUnbound?.(name)
    const isOutdated = uid !== before?.uid || Number(signedInAt) !== Number(before.signedInAt)
    // The node at which the user has signed in knows a newer account and newer groups.
    const isInUse = cache.found(name) !== undefined || (hasProvider && before !== undefined)
    if (isOutdated && isInUse) await lookUpAgain(name)
    await signIns.closeRefused(name)
  }
  const changes = new PostgresUserChanges({ database })
  const users = new KnownUsers({
    store: new PostgresUserStore({ database }),
    // If a source of accounts does not answer, the task that ends sign-ins tries again.
    onChange: (user, before) => void onChange(user, before).catch(() => undefined),
    lockAgain: async (name, { by, reason }): Promise<User> => {
      await signIns.signOutEverywhere(name)
      const user = await changes.lock(name, by, reason)
      const details = { reason, by, repeated: 'The database had lost this lock.' }
      audit.record({ action: 'user.locked', user: name, details })
      return user
    },
    log,
  })
  const { firstAccounts, source, nameOf, assigned, isAssigned } = buildAccounts(opened, users)
  if (hasProvider) provideAccounts(live, claims, source)
  else if (assigned) setAccountSources(() => [source])
  const accounts = new UserAccess({
    accounts: cache,
    users,
    findAccount: config.auth.method === 'link' ? undefined : findAccount,
    claimsLast: () => (hasProvider ? lifetimes().absolute : undefined),
    auth: () => live.config.auth,
    log,
  })
  const signOuts = new SignOuts({
    store: new PostgresSignOuts({ database }),
    onSignedOut: ({ user }) => signIns.closeSignedOut(user),
  })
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
  const renewals = new PostgresProviderStore({ database })
  const { renewClaims, openId, openIdSignOut } = buildOpenId(opened, {
    claims,
    users,
    signIns,
    renewals,
    nameOf,
  })
  return {
    assigned,
    isAssigned,
    clientOf: clients.clientOf,
    isFromPeer: clients.isFromPeer,
    isSecure: clients.isSecure,
    isTrusted: clients.isTrusted,
    proxiedUser: clients.proxiedUser,
    openId,
    openIdSignOut,
    saml: new SamlSignIn({
      live,
      clusterKey,
      log,
      answered: new PostgresSamlRequests({ database }),
      verify: verifyInThread(),
    }),
    cookie,
    appCookie: new AppCookie({ clusterKey }),
    pageKeys: new PageKeys({ clusterKey, signOuts, lifetimes }),
    signIns,
    signOuts,
    accounts,
    roles: new Roles({ live, accounts: cache, users }),
    users,
    claims,
    readUsers: () =>
      followMethod({
        store: new PostgresSignInMethod({ database }),
        changes,
        users,
        hasProvider,
        claimsLast: lifetimes().absolute,
        doubtLasts: live.config.auth.openid_doubt_seconds * 1000,
        log,
      }),
    userAdministration: new UserAdministration({
      users,
      store: changes,
      signIns,
      findAccount,
      isAssigned,
      nameOf,
      audit,
    }),
    personalData: new PersonalData({
      rows: new PostgresPersonalRows({ database }),
      entries: new PostgresAuditStore({ database }),
      store: changes,
      users,
      signIns,
      key: chainKey(clusterKey),
      audit,
    }),
    arrivals: new Arrivals({
      signIns,
      access: accounts,
      users,
      provider: renewals,
      claims,
      audit,
      firstAccounts,
      isAssigned,
      nameOf,
      requireAccount: (user) => requireAccount(user, live.config.auth.openid_accounts),
    }),
    tasks: [
      new EndSignIns({ signIns }),
      accounts,
      ...(config.auth.method === 'openid' ? [renewClaims] : []),
      ...(assigned ? [assigned] : []),
    ],
    lifetimes,
    wrongSecrets: new Tally(['sign-in', 'token']),
    ways: (): SignInWays => ({
      method: config.auth.method,
      signInUrl: live.config.auth.sign_in_url ?? null,
      signOutUrl: live.config.auth.sign_out_url ?? null,
      linkCommand: ownCommand('sign-in'),
    }),
  }
}

function buildOpenId(
  { live, clusterKey, database, audit, log }: SignInNode,
  parts: {
    readonly claims: ProviderUsers
    readonly users: KnownUsers
    readonly signIns: SignIns
    readonly renewals: PostgresProviderStore
    readonly nameOf: (sent: string) => Promise<string>
  },
) {
  const { claims, users, signIns, renewals, nameOf } = parts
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
