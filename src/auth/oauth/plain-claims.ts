import { z } from 'zod'
import type { Config } from '../../config.ts'
import { AtelierError } from '../../errors.ts'
import { Misconfigured } from '../openid/failures.ts'

const SCOPES = { github: ['read:org'], gitea: ['read:user', 'read:organization'] }

/** Returns the configured service, with its scopes and the address that describes the user. */
export function serviceOf(config: Pick<Config, 'auth'>) {
  const { oauth_service: kind = 'other' } = config.auth
  const url = (config.auth.openid_issuer ?? '').replace(/\/+$/, '')
  const api =
    url === 'https://github.com'
      ? 'https://api.github.com'
      : `${url}/api/${kind === 'github' ? 'v3' : 'v1'}`
  return {
    kind,
    url,
    client_id: config.auth.openid_client_id,
    authorize_url: config.auth.oauth_authorize_url,
    token_url: config.auth.oauth_token_url,
    user: config.auth.oauth_user_url ?? `${api}/user`,
    scopes: kind === 'other' ? config.auth.openid_scopes : SCOPES[kind],
    hasOrganisations: kind !== 'other',
  }
}

const id = z.union([z.int(), z.string().min(1).max(255)])
const personResponse = z.looseObject({ id: id.optional(), sub: id.optional() })
/** GitHub's `name` is free text, so only its `login` counts. Gitea calls the same `username`. */
const organisation = z
  .object({ login: z.string().optional(), username: z.string().optional() })
  .transform(({ login, username }) => (login ?? username ?? '').toLowerCase())
const team = z.object({ organization: organisation, slug: z.string().optional(), name: z.string() })

/** Turns the answers of a service's API into claims. Throws ACCOUNT_REFUSED for a user outside the listed organisations. */
export function toClaims(
  config: Pick<Config, 'auth'>,
  answers: { person: unknown; orgs: readonly unknown[]; teams: readonly unknown[] },
): Readonly<Record<string, unknown>> & { readonly sub: string } {
  const person = personResponse.safeParse(answers.person).data
  const subject = person?.id ?? person?.sub
  if (subject === undefined) throw new Misconfigured('The service sent a user without id or sub.')
  const sub = String(subject)
  if (config.auth.oauth_service === 'other') return { ...person, sub }
  // Anybody can found an organisation that is named like a group of administrators.
  const listed = config.auth.oauth_organisations.map((name) => name.toLowerCase())
  const orgs = z
    .array(organisation)
    .parse(answers.orgs)
    .filter((name) => listed.includes(name))
  if (orgs.length === 0) {
    throw new AtelierError(
      'ACCOUNT_REFUSED',
      `Only members of ${listed.join(', ')} may sign in here. If you are a member, ask the organisation to approve this application.`,
    )
  }
  const teams = z
    .array(team)
    .parse(answers.teams)
    .filter(({ organization }) => orgs.includes(organization))
    .map(({ organization, slug, name }) => `${organization}:${(slug ?? name).toLowerCase()}`)
  const name = z.string().parse(person?.['login']).toLowerCase()
  // Users write the other fields of their profiles themselves.
  return { sub, preferred_username: name, groups: [...orgs, ...teams] }
}
