import type { Config } from '../../config.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { MAIL_ADDRESS } from '../../system/formats/mail-address.ts'

const MAX_GROUPS = 2000
/** Letters and digits of any script, because directories have them, and few other characters. Digits alone are a uid. */
const ACCOUNT_NAME = /^(?!\d+$)[\p{L}\p{N}_][\p{L}\p{N}_.@+-]{0,255}$/u
// As `limits."@GROUP"` accepts them.
const PRINTABLE_NAME = /^\P{Cc}{1,255}$/u
/** Without the characters that could reverse the text around a name. */
const REAL_NAME = /^[^\p{Cc}\p{Cs}\p{Bidi_Control}]{1,200}$/u
const HOME = /^\/[^\p{Cc}:]{0,1000}$/u

/**
 * Anybody can have a private Google account with an address at work, and keeps it after leaving. Only the claim `hd` says
 * that the organisation manages the account.
 */
const GOOGLE = 'https://accounts.google.com'
/** The issuer of one tenant of Entra ID, in any of Microsoft's clouds. The excluded tenant holds all private Microsoft accounts. */
const ENTRA_TENANT =
  /^https:\/\/(?:login\.microsoftonline\.(?:com|us)|login\.partner\.microsoftonline\.cn|sts\.windows\.net)\/(?!9188040d-6c67-4c5b-b112-36a304b66dad)[\da-f-]{36}\//
const ADD_EDOV = ' Ask your administrator to add the optional claim xms_edov to the ID token.'

/** What an identity provider says about a user. Null stands for a missing or invalid claim. */
export interface Identity {
  readonly user: string
  readonly groups: readonly string[]
  readonly uid: number | null
  readonly gid: number | null
  readonly home: string | null
  /** The address for mail. */
  readonly email?: string
  /** The name of the person. Users can often choose it, so it identifies no user. */
  readonly realName?: string
}

/** How to read the claims of an identity provider. */
interface ClaimRules {
  /** The claim with the name of the account. */
  readonly user: string
  /** The domains to remove from names that are addresses. Without any, names stay as they are. */
  readonly domains: readonly string[]
  /** Whether a name without a domain belongs to `domains` even without a verified address there. */
  readonly trustsPlainNames: boolean
  /** Whether Atelier derives the names of accounts, so that a user's name may have any printable characters. */
  readonly derivesNames?: boolean
  /** The claim whose address the administrator trusts for mail, in place of a verified `email`. It admits no user. */
  readonly mailClaim?: string | undefined
  /** The claims with groups or roles. */
  readonly groups: readonly string[]
}

export function claimRules(config: Pick<Config, 'auth' | 'accounts'>): ClaimRules {
  return {
    user: config.auth.openid_user_claim,
    domains: config.auth.openid_domains,
    trustsPlainNames: config.auth.openid_trust_plain_names,
    groups: config.auth.openid_groups_claims,
    mailClaim: config.auth.openid_mail_claim,
    derivesNames: config.accounts.uids !== undefined,
  }
}

/** The claims about a user, from the ID token and the UserInfo endpoint. */
export type Claims = Readonly<Record<string, unknown>>

/** Reads the user from verified claims. Throws ACCOUNT_REFUSED if they do not name an account. */
export function parseIdentity(claims: Claims, rules: ClaimRules): Identity {
  return identityWith(userOf(claims, rules), {
    groups: rules.groups.flatMap((name) => claimOf(claims, name) ?? []),
    uid: claims['uidNumber'],
    gid: claims['gidNumber'],
    home: claims['homeDirectory'],
    email:
      rules.mailClaim === undefined ? verifiedAddress(claims) : claimOf(claims, rules.mailClaim),
    realName: claims['name'] ?? joinNames(claims['given_name'], claims['family_name']),
  })
}

/** Returns the identity of an account with those of the provider's values that are valid. */
export function identityWith(
  user: string,
  sent: {
    groups: readonly unknown[]
    uid: unknown
    gid: unknown
    home: unknown
    email?: unknown
    realName?: unknown
  },
): Identity {
  const groups = new Set(sent.groups.flatMap((each) => textOf(each, PRINTABLE_NAME) ?? []))
  const email = textOf(sent.email, MAIL_ADDRESS)
  const realName = textOf(sent.realName, REAL_NAME)?.trim()
  return {
    user,
    groups: [...groups].slice(0, MAX_GROUPS),
    uid: idOf(sent.uid),
    gid: idOf(sent.gid),
    home: textOf(sent.home, HOME) ?? null,
    ...(email !== undefined && { email }),
    ...(realName && { realName }),
  }
}

/** Joins the given name and the family name, as far as they are texts. */
export function joinNames(...parts: readonly unknown[]): string {
  return parts.filter((part) => typeof part === 'string').join(' ')
}

/** Returns the account for the provider's name of a user, which the configuration `key` has chosen. Throws ACCOUNT_REFUSED. */
export function accountName(
  sent: string,
  { domains, derivesNames }: ClaimRules,
  key: string,
): string {
  const name = withoutDomain(sent, domains)
  if ((derivesNames ? PRINTABLE_NAME : ACCOUNT_NAME).test(name)) return name
  throw refused(
    `Your identity provider calls you ${JSON.stringify(sent.slice(0, 100))}, which cannot be the name of an account. Ask your administrator to change ${key}.`,
  )
}

/** Returns whether a name has no domain. */
export function isPlainName(name: string): boolean {
  return !name.includes('@')
}

/** Returns whether the rules need a verified email address that these claims lack. The UserInfo endpoint may have it. */
export function lacksAddress(claims: Claims, rules: ClaimRules): boolean {
  const isNeeded = rules.user === 'email' || needsAddress(claimOf(claims, rules.user), rules)
  return isNeeded && verifiedAddress(claims) === undefined
}

/** Logs that the provider left out the groups of a user, and returns the refusal for a user who needs them. */
export function tooManyGroups(user: string, log: Log): AtelierError {
  const reason = 'the user is in too many; let the provider send only those that Atelier needs'
  log.warn({ user, reason }, 'the identity provider did not send the groups of a user')
  return refused(
    'Your identity provider did not send your groups, because you are in too many. Ask your administrator to let it send only the groups that are assigned to Atelier.',
  )
}

/** Returns whether the provider left out the groups because there are too many (OpenID Connect Core, 5.6.2). */
export function lacksGroups(claims: Claims, { groups }: Pick<ClaimRules, 'groups'>): boolean {
  const elsewhere = claims['_claim_names']
  if (typeof elsewhere !== 'object' || elsewhere === null) return false
  return groups.some((name) => name in elsewhere)
}

/** Returns the value of a claim. Dots in the name lead into objects, unless a claim has exactly this name. */
function claimOf(claims: Claims, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name]
  return name.split('.').reduce<unknown>((value, part) => {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, part)) return undefined
    return (value as Claims)[part]
  }, claims)
}

function userOf(claims: Claims, rules: ClaimRules): string {
  const { user: claim, domains } = rules
  const value = claimOf(claims, claim)
  if (typeof value !== 'string' || value === '') {
    throw refused(
      `Your identity provider did not send the name of your account. Ask your administrator to add the claim ${claim}, or to change auth.openid_user_claim.`,
    )
  }
  // Anybody can enter any address at some providers, so only a verified one names an account.
  const address = verifiedAddress(claims)
  if (claim === 'email' && address === undefined) {
    const fix = isEntra(claims['iss']) && !('xms_edov' in claims) ? ADD_EDOV : ''
    throw refused(`Your identity provider has not verified your email address.${fix}`)
  }
  if (domains.length > 0 && claims['iss'] === GOOGLE && !isIn(domains, claims['hd'])) {
    throw foreign(domains)
  }
  if (needsAddress(value, rules)) {
    if (address === undefined) {
      throw refused(
        `Only users of ${domains.join(', ')} may sign in here, and your identity provider sent neither a name with a domain nor a verified email address. Verify your address there, or ask your administrator to set auth.openid_trust_plain_names.`,
      )
    }
    if (!isIn(domains, /^[^@]+@(.*)$/.exec(address.toLowerCase())?.[1])) throw foreign(domains)
  }
  return accountName(value, rules, 'auth.openid_user_claim')
}

/** Returns whether only the user's email address can show that a name belongs to one of the domains. */
function needsAddress(name: unknown, { domains, trustsPlainNames }: ClaimRules): boolean {
  return domains.length > 0 && !trustsPlainNames && typeof name === 'string' && isPlainName(name)
}

function verifiedAddress(claims: Claims): string | undefined {
  const { email, email_verified: verified, iss, idp = iss, xms_edov: ofOwner } = claims
  // Entra ID says in `xms_edov` that the user's own tenant has proven to own the domain. It says the same for guests with a
  // private account, who keep their address after leaving. For guests, `idp` names where the account is.
  const isOfTenant =
    isEntra(iss) && isEntra(idp) && [true, 'true', '1', 1].includes(ofOwner as string)
  const isVerified = verified === true || verified === 'true' || isOfTenant
  return isVerified && typeof email === 'string' ? email : undefined
}

/** Returns whether this is the issuer of one tenant of Entra ID. */
export function isEntra(issuer: unknown): boolean {
  return typeof issuer === 'string' && ENTRA_TENANT.test(issuer)
}

function withoutDomain(name: string, domains: readonly string[]): string {
  if (domains.length === 0 || isPlainName(name)) return name
  const [local = '', domain, ...more] = name.toLowerCase().split('@')
  if (more.length === 0 && isIn(domains, domain)) return local
  throw foreign(domains)
}

function isIn(domains: readonly string[], domain: unknown): boolean {
  return domains.some((each) => each.toLowerCase() === domain)
}

function foreign(domains: readonly string[]): AtelierError {
  return refused(`Only users of ${domains.join(', ')} may sign in here.`)
}

function idOf(claim: unknown): number | null {
  const id = typeof claim === 'string' && /^\d{1,10}$/.test(claim) ? Number(claim) : claim
  return typeof id === 'number' && Number.isInteger(id) && id >= 0 && id < 2 ** 32 - 1 ? id : null
}

function textOf(claim: unknown, form: RegExp): string | undefined {
  return typeof claim === 'string' && form.test(claim) ? claim : undefined
}

function refused(why: string): AtelierError {
  return new AtelierError('ACCOUNT_REFUSED', why)
}
