import type { Audit } from '../audit/audit-event.ts'
import { Repeats } from '../audit/repeats.ts'
import type { KnownUsers } from '../auth/users/known-users.ts'
import type { UserAccess } from '../auth/users/user-access.ts'
import type { Config } from '../config.ts'
import type { LiveConfig } from '../config/live-config.ts'
import { sourceOf } from '../config/tables/credentials-table.ts'
import { AtelierError } from '../errors.ts'
import type { Connections } from './connections/connections.ts'
import { claimsOf } from './issuer/issuer.ts'
import type { SigningKeys } from './issuer/signing-keys.ts'
import type { Tickets } from './kerberos/tickets.ts'
import type { Run, RunKeys } from './run-keys.ts'
import { runSetup } from './run-setup.ts'
import { requireValues, SECRETS_VARIABLE, type Variables } from '../jobs/requests/job-variables.ts'
import { SETUP_VARIABLE } from '../sessions/ide-start.ts'
import { siteVariables } from '../placement/limits.ts'
import type { Secrets } from './secrets/secrets.ts'

export type NamedCredential = readonly [name: string, table: Config['credentials'][string]]

interface CredentialsDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly runKeys: RunKeys
  readonly signingKeys: Pick<SigningKeys, 'sign'>
  readonly connections: Pick<Connections, 'tokenOf'>
  readonly secrets: Pick<Secrets, 'ofRun'>
  readonly tickets: Pick<Tickets, 'cacheOf'>
  readonly accounts: Pick<UserAccess, 'check' | 'isRevoked'>
  readonly users: Pick<KnownUsers, 'get'>
  /** Returns the groups of an account, with those of `configured` that it is in. Throws NAME_SERVICE_UNAVAILABLE. */
  readonly groupsOf: (
    user: string,
    configured: readonly string[],
  ) => Promise<readonly string[] | undefined>
  /** Returns where a run in this Launcher cluster reaches nodes. */
  readonly addresses: (cluster: string | null) => readonly string[]
  readonly audit: Audit
}

/** Decides which credentials a user has, and hands them to the user's sessions and jobs only. */
export class Credentials {
  readonly #deps: CredentialsDeps
  readonly #recorded = new Repeats()

  constructor(deps: CredentialsDeps) {
    this.#deps = deps
  }

  /** Returns the credentials that a user's groups allow, with these groups. Throws NAME_SERVICE_UNAVAILABLE. */
  async of(
    user: string,
  ): Promise<{ allowed: readonly NamedCredential[]; groups: readonly string[] }> {
    const all = Object.entries(this.#deps.live.config.credentials)
    if (all.length === 0) return { allowed: [], groups: [] }
    const named = all.flatMap(([, table]) => table.groups ?? [])
    const groups = (await this.#deps.groupsOf(user, named)) ?? []
    const allowed = all.filter(
      ([, table]) => table.groups?.some((each) => groups.includes(each)) ?? true,
    )
    return { allowed, groups }
  }

  /**
   * Returns what a new run gets beside its `own` variables: those of the site, its secrets, and the shell program that it
   * evaluates first. Throws BAD_REQUEST if a value is missing, DATABASE_UNAVAILABLE and NAME_SERVICE_UNAVAILABLE.
   */
  async variablesOf(run: Run, own: Variables): Promise<Variables> {
    requireValues(own)
    const { variables, files } = await this.#deps.secrets.ofRun(run.user, own)
    const setup = await this.#setupOf(run, files)
    return {
      ...(await this.#ofSite(run.user)),
      ...variables,
      ...(setup !== undefined && { [SETUP_VARIABLE]: setup }),
    }
  }

  /** Like `variablesOf` for a published app, which gets only the secrets with these names, and no credentials. */
  async variablesOfApp(run: Run, names: readonly string[]): Promise<Variables> {
    const { variables, files } = await this.#deps.secrets.ofRun(
      run.user,
      { [SECRETS_VARIABLE]: names.join() },
      true,
    )
    const facts = {
      secretFiles: files,
      user: run.user,
      key: '',
      addresses: [],
      renewSeconds: 60,
      hasRuntime: true,
    }
    return {
      ...(await this.#ofSite(run.user)),
      ...variables,
      ...(files.length > 0 && { [SETUP_VARIABLE]: runSetup([], facts) }),
    }
  }

  async #ofSite(user: string): Promise<Variables> {
    const { live, groupsOf } = this.#deps
    const { limits } = live.config
    const named = Object.keys(limits).flatMap((name) =>
      name.startsWith('@') && (limits[name]?.variables ?? limits[name]?.packages)
        ? name.slice(1)
        : [],
    )
    const groups = named.length === 0 ? [] : await groupsOf(user, named)
    return siteVariables(limits, user, groups ?? [])
  }

  async #setupOf(run: Run, secretFiles: readonly string[]): Promise<string | undefined> {
    const { live, runKeys, addresses } = this.#deps
    const { allowed } = await this.of(run.user)
    if (allowed.length + secretFiles.length === 0) return undefined
    return runSetup(allowed, {
      secretFiles,
      user: run.user,
      key: runKeys.keyOf(run),
      addresses: addresses(run.cluster),
      renewSeconds: Math.floor(live.config.issuer.token_seconds / 6),
      hasRuntime: run.kind === 'session',
    })
  }

  /** Returns a credential to the run whose key is in the header. Throws TOKEN_INVALID, CREDENTIAL_REFUSED and the errors of its source. */
  async read(
    authorization: string,
    name: string,
    address: string,
    refused?: string,
  ): Promise<string | Buffer> {
    const { runKeys, audit } = this.#deps
    const run = runKeys.verify(authorization)
    if (run === undefined) throw new AtelierError('TOKEN_INVALID')
    const record = (action: 'credential.issued' | 'credential.refused', reason?: string) => {
      // A run may ask for any name, so refusals count as one.
      if (!this.#recorded.isNew(`${action} ${run.id} ${reason ? '' : name}`)) return
      audit.record({
        action,
        user: run.user,
        address,
        details: { name, [run.kind]: run.id, reason },
      })
    }
    try {
      const content = await this.#contentOf(run, name, refused)
      record('credential.issued')
      return content
    } catch (error) {
      const isRefusal = error instanceof AtelierError && error.code === 'CREDENTIAL_REFUSED'
      if (isRefusal) record('credential.refused', error.message)
      throw error
    }
  }

  async #contentOf(run: Run, name: string, refused: string | undefined): Promise<string | Buffer> {
    const { live, accounts, users, signingKeys, connections, tickets } = this.#deps
    const standing = await accounts.check(run.user)
    if (!standing.admitted) throw new AtelierError('CREDENTIAL_REFUSED', standing.why)
    if (accounts.isRevoked(run.user, run.since)) {
      throw new AtelierError(
        'CREDENTIAL_REFUSED',
        `Your access has ended since this ${run.kind} began. Start it again.`,
      )
    }
    const { allowed, groups } = await this.of(run.user)
    const credential = allowed.find(([each]) => each === name)
    if (credential === undefined) throw new AtelierError('CREDENTIAL_REFUSED')
    const source = sourceOf(credential[1])
    if (source === 'oauth') return connections.tokenOf(run.user, credential, refused)
    if (source === 'kerberos') return tickets.cacheOf(run.user, name)
    const subject = users.get(run.user)?.publicId
    if (subject === undefined) throw new AtelierError('DATABASE_UNAVAILABLE')
    return signingKeys.sign(claimsOf(live.config, credential, { run, subject, groups }))
  }
}
