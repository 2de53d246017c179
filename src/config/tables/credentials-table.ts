import { z } from 'zod'
import { KEY_FACTS, type KeyFacts, nameList } from '../key-facts.ts'

/** The kinds for which Atelier signs tokens. */
export const ISSUED_KINDS = ['aws', 'azure', 'google', 'databricks', 'token'] as const
/** The kinds that users connect with OAuth. */
export const OAUTH_KINDS = ['github', 'gitlab', 'gitea', 'oauth'] as const

const CLIENT = ['client_id', 'client_secret'] as const
/** The keys without which a kind cannot work. */
const NEEDED = {
  aws: ['role'],
  azure: ['client_id', 'tenant_id'],
  google: ['audience'],
  databricks: ['url', 'audience'],
  token: ['audience'],
  github: CLIENT,
  gitlab: CLIENT,
  gitea: ['url', ...CLIENT],
  oauth: ['authorize_url', 'token_url', ...CLIENT],
  kerberos: [],
} as const

const word = () => z.string().regex(/^[\x21-\x7e]{1,1000}$/)
const address = () => z.string().regex(/^https?:\/\/[\w.:[\]-]+(\/[\w./~-]*[\w~-])?$/)
const AN_ADDRESS = 'a URL without a query and without a slash at its end'

/** Registers an optional key, which a reload applies. */
const key = (
  schema: z.ZodString,
  example: string,
  description: string,
  facts?: Partial<KeyFacts>,
) =>
  schema.optional().register(KEY_FACTS, {
    description,
    example,
    otherwise: 'none',
    right: 'a text without spaces',
    reloadable: true,
    ...facts,
  })
const urlKey = (example: string, description: string, otherwise = 'none') =>
  key(address(), example, description, { right: AN_ADDRESS, otherwise })

const credential = z
  .strictObject({
    kind: z.enum([...ISSUED_KINDS, ...OAUTH_KINDS, 'kerberos']).register(KEY_FACTS, {
      description:
        'aws, azure, google, databricks and token: a token that Atelier signs. github, gitlab, gitea and oauth: a service that users connect. kerberos: the ticket of the password sign-in.',
      otherwise: 'none; every credential needs one',
      example: 'aws',
      reloadable: true,
    }),
    groups: nameList
      .min(1)
      .optional()
      .register(KEY_FACTS, {
        description: 'Only members of these groups get the credential.',
        otherwise: 'all users',
        example: ['analysts'],
        right: 'a list of group names',
        reloadable: true,
      }),
    automatic: z.boolean().optional().register(KEY_FACTS, {
      description: 'Whether programs use the credential although their user has not chosen it.',
      otherwise: 'true',
      example: false,
      reloadable: true,
    }),
    variables: z.boolean().optional().register(KEY_FACTS, {
      description:
        "Whether clients of aws and databricks get the credential as variables, which override a program's own choice. Otherwise they get a profile.",
      otherwise: 'false',
      example: true,
      reloadable: true,
    }),
    email_domain: key(
      word(),
      'example.com',
      "Adds the claim email to the signed token: the user's name at this domain.",
    ),
    audience: key(word(), 'sts.amazonaws.com', 'The audience of the signed token.', {
      otherwise: 'the usual one for aws and azure',
    }),
    role: key(
      word(),
      'arn:aws:iam::123456789012:role/lake',
      'The role for aws, or a service account to impersonate for google.',
    ),
    tenant_id: key(word(), 'example.onmicrosoft.com', 'The tenant for azure.'),
    url: urlKey(
      'https://git.example.com',
      'Your own object store for aws, the workspace for databricks, or the Git server.',
      'the public server for github and gitlab',
    ),
    client_id: key(word(), 'atelier', 'The id of the application at the service.'),
    client_secret: key(
      word(),
      'secret-of-the-application',
      'The secret of the OAuth application.',
      { secret: true },
    ),
    scopes: z
      .array(word())
      .optional()
      .register(KEY_FACTS, {
        description: 'The OAuth scopes to request.',
        otherwise: 'those that read and write repositories',
        example: ['read_repository'],
        right: 'a list of scopes',
        reloadable: true,
      }),
    git_username: key(
      z.string().regex(/^[\w.@-]{1,100}$/),
      'x-token-auth',
      'The user name that Git sends with the token.',
      { otherwise: 'oauth2' },
    ),
    authorize_url: key(
      z.string().regex(/^https?:\/\/[\w.:[\]-]+(\/[\w./~-]*)?(\?[\w.~%&=+:/-]+)?$/),
      'https://example.com/oauth/authorize?access_type=offline',
      'Where users approve the connection.',
      { right: 'a URL, which may have a query', otherwise: 'that of the kind' },
    ),
    revoke_url: urlKey(
      'https://example.com/oauth/revoke',
      'Where Atelier revokes the tokens of a user who disconnects.',
      'that of github and gitlab, else none',
    ),
    token_url: urlKey(
      'https://example.com/oauth/token',
      'Where Atelier gets tokens.',
      'that of the kind',
    ),
  })
  .check(({ value, issues }) => {
    for (const name of NEEDED[value.kind].filter((each) => value[each] === undefined)) {
      const message = `is missing; the kind ${value.kind} needs it`
      issues.push({ code: 'custom', path: [name], input: undefined, message })
    }
  })

/** `[credentials.NAME]`: what sessions and jobs get to reach other services as their user. */
export const credentialsTable = z
  .record(z.string().regex(/^[a-z][a-z0-9-]{0,30}$/), credential)
  .default({})

/** `[issuer]`: how Atelier signs tokens for other services. */
export const issuerTable = z
  .strictObject({
    url: urlKey(
      'https://issuer.example.com',
      'The issuer that signed tokens name. Other services fetch two public documents below it.',
      'routing.public_url, followed by /credentials',
    ),
    token_seconds: z.int().min(6).max(3600).default(3600).register(KEY_FACTS, {
      description:
        'How long a signed token lasts. Sessions and jobs renew it after a sixth of this time.',
      unit: 'seconds',
      least: 900,
      reloadable: true,
    }),
  })
  .prefault({})

export type CredentialTable = z.output<typeof credential>

/** Returns where a credential comes from. */
export function sourceOf({ kind }: CredentialTable): 'issuer' | 'oauth' | 'kerberos' {
  if (kind === 'kerberos') return kind
  return ISSUED_KINDS.some((each) => each === kind) ? 'issuer' : 'oauth'
}

/** True if clients get a credential as a named profile, and not as variables. */
export function isProfile({ kind, variables }: CredentialTable): boolean {
  return (kind === 'aws' || kind === 'databricks') && variables !== true
}

export function usesSource(
  { credentials }: { readonly credentials: Readonly<Record<string, CredentialTable>> },
  source: ReturnType<typeof sourceOf>,
): boolean {
  return Object.values(credentials).some((table) => sourceOf(table) === source)
}
