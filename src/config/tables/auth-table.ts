import { z } from 'zod'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS } from '../key-facts.ts'
import { A_NETWORK, networks } from '../networks.ts'

const YEAR_SECONDS = 365 * 86_400

/** The ways to sign in. */
export const SIGN_IN_METHODS = ['link', 'pam', 'proxied', 'openid'] as const

/** One of `SIGN_IN_METHODS`. */
type SignInMethod = (typeof SIGN_IN_METHODS)[number]

/** Where Atelier finds the accounts of users who sign in at an identity provider. */
const ACCOUNT_SOURCES = ['system', 'files', 'claims', 'shared'] as const

/** One of `ACCOUNT_SOURCES`. */
export type AccountSourceName = (typeof ACCOUNT_SOURCES)[number]

/** HTTPS except on this machine, because a forged provider could sign in as anybody. */
const ISSUER =
  /^(?:https:\/\/[^\s/?#@]+|http:\/\/(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?)(?:\/[^\s?#]*)?$/

const lasting = (standard: number, least: number, description: string) =>
  z
    .int()
    .positive()
    .max(YEAR_SECONDS)
    .default(standard)
    .register(KEY_FACTS, { description, unit: 'seconds', least, reloadable: true })

const group = (description: string, otherwise: string) =>
  z
    .string()
    .min(1)
    .optional()
    .register(KEY_FACTS, { description, otherwise, example: 'workbench', reloadable: true })

const page = (description: string, otherwise: string, example: string) =>
  z
    .string()
    .regex(/^(?:https?:\/\/|\/(?!\/))[^\s"<>\\]*$/)
    .optional()
    .register(KEY_FACTS, {
      description,
      otherwise,
      example,
      right: 'a URL of http or https, or a path of this server such as "/oauth2/sign_out"',
      reloadable: true,
    })

/** Runs a check even if other keys have mistakes, so that the user sees all mistakes at once. */
function unlessWrong(...keys: readonly string[]) {
  return ({ issues }: z.core.ParsePayload) =>
    issues.every(({ path }) => !keys.includes(String(path?.[0])))
}

/** `[auth]`: which users may sign in, how, and for how long. */
export const authTable = z
  .strictObject({
    method: z.enum(SIGN_IN_METHODS).default('link').register(KEY_FACTS, {
      description:
        'How users sign in. link: a single user, with a link that works once. pam: every account of this system, with user name and password. proxied: a proxy signs users in and names them in a header. openid: users sign in at an identity provider that supports OpenID Connect.',
    }),
    required_group: group(
      'Only members of this group may sign in. Users who leave the group lose access within about a minute.',
      'every account may sign in',
    ),
    admin_group: group(
      'Members of this group are administrators: they manage the nodes, and can see and stop all sessions.',
      'no administrators, except the single user of the method link',
    ),
    idle_seconds: lasting(
      259_200,
      300,
      'Users who are inactive for this long must sign in again. An open tab alone does not count as activity.',
    ),
    lifetime_seconds: lasting(
      2_592_000,
      3600,
      'Users must sign in again this long after they signed in, even if they are active.',
    ),
    proxied_header: z
      .string()
      .regex(/^[A-Za-z0-9-]{1,64}$/)
      .default('x-atelier-user')
      .register(KEY_FACTS, {
        description:
          'The header in which the proxy names the account. A node trusts it only from the addresses in auth.proxied_from, and never forwards it to an IDE.',
        right: 'the name of a header: letters, digits and -',
      }),
    proxied_from: networks.default([]).register(KEY_FACTS, {
      description:
        'The addresses of the proxies that sign users in, as this server sees them. With the method proxied, a node trusts their user header. It also trusts them like server.trusted_proxies.',
      otherwise: 'none',
      example: ['10.0.0.5', '10.1.0.0/16'],
      right: `a list in brackets, each ${A_NETWORK}`,
    }),
    proxied_secret: z
      .string()
      .regex(/^[\x21-\x7e]{16,200}$/)
      .optional()
      .register(KEY_FACTS, {
        description:
          'The secret that the proxy sends with each request in the header x-atelier-proxy-secret. Without it, any user with a session on the same host could impersonate other users.',
        otherwise: 'none; the method proxied needs one',
        example: 'a-long-random-text-of-your-own',
        right: 'a string of 16 to 200 printable characters without spaces',
        secret: true,
      }),
    sign_in_url: page(
      'Where the sign-in page sends users who have not signed in through the proxy.',
      'the page only says that users must come through the proxy',
      'https://sso.example.com/start',
    ),
    sign_out_url: page(
      'Where the browser goes after signing out, so that the proxy can end its own sign-in.',
      'the sign-in page',
      '/oauth2/sign_out',
    ),
    openid_issuer: z.string().regex(ISSUER).optional().register(KEY_FACTS, {
      description:
        'The issuer of the identity provider. Below this URL, Atelier finds /.well-known/openid-configuration.',
      otherwise: 'none; the method openid needs one',
      example: 'https://sso.example.com/realms/staff',
      right: 'a URL of https, such as "https://sso.example.com/realms/staff"',
      reloadable: true,
    }),
    openid_client_id: z.string().min(1).max(255).optional().register(KEY_FACTS, {
      description: 'The client id that the identity provider has given to Atelier.',
      otherwise: 'none; the method openid needs one',
      example: 'atelier',
      reloadable: true,
    }),
    openid_client_secret_file: absolutePath.optional().register(KEY_FACTS, {
      description:
        'A file that contains the client secret. The node reads it at each sign-in. Other users must not be able to read it.',
      otherwise: 'none, for a client that has no secret',
      example: '/etc/atelier/openid-client-secret',
      right: ABSOLUTE_PATH,
      reloadable: true,
    }),
    openid_scopes: z
      .array(z.string().regex(/^[\x21\x23-\x5b\x5d-\x7e]+$/))
      .default(['openid', 'profile', 'email'])
      .register(KEY_FACTS, {
        description:
          'The scopes that Atelier requests. Some providers send groups only with a scope of their own.',
        right: 'a list of scopes, such as ["openid", "profile", "groups"]',
        reloadable: true,
      }),
    openid_user_claim: z
      .string()
      .min(1)
      .max(255)
      .default('preferred_username')
      .register(KEY_FACTS, {
        description:
          'The claim that contains the name of the account. Choose one that users cannot change themselves.',
        reloadable: true,
      }),
    openid_domains: z
      .array(z.string().regex(/^[A-Za-z0-9][A-Za-z0-9.-]*$/))
      .default([])
      .register(KEY_FACTS, {
        description:
          'The domains of users whose names are addresses. Atelier removes them, so that alice@example.com has the account alice, and refuses addresses of other domains.',
        otherwise: 'names stay as they are',
        example: ['example.com'],
        right: 'a list of domains, such as ["example.com"]',
        reloadable: true,
      }),
    openid_groups_claims: z
      .array(z.string().min(1).max(255))
      .default(['groups'])
      .register(KEY_FACTS, {
        description:
          "The claims that contain the user's groups or roles. Dots lead into objects, as in realm_access.roles. These groups count like those of the system.",
        right: 'a list of claims, such as ["groups", "roles"]',
        reloadable: true,
      }),
    openid_accounts: z
      .array(z.enum(ACCOUNT_SOURCES))
      .min(1)
      .default(['system'])
      .register(KEY_FACTS, {
        description:
          'Where Atelier finds user id, group id and home of a user, in this order. system: the accounts of this server. files: auth.openid_passwd_file. claims: the claims uidNumber, gidNumber and homeDirectory. shared: user id 1000 and /home/NAME for everybody, for Kubernetes. Sessions on the nodes themselves always need an account of the system.',
        right: `a list of ${ACCOUNT_SOURCES.map((name) => `"${name}"`).join(', ')}`,
        reloadable: true,
      }),
    openid_accounts_directory: absolutePath.optional().register(KEY_FACTS, {
      description:
        'A directory in which the node writes the accounts of these users to the files passwd and group. In a container, the name service of the Launcher reads them there (libnss-extrausers).',
      otherwise: 'none',
      example: '/var/lib/extrausers',
      right: ABSOLUTE_PATH,
    }),
    openid_passwd_file: absolutePath.optional().register(KEY_FACTS, {
      description: 'A file of accounts in the format of passwd(5), for auth.openid_accounts.',
      otherwise: 'none; the source files needs one',
      example: '/etc/atelier/passwd',
      right: ABSOLUTE_PATH,
      reloadable: true,
    }),
    openid_group_file: absolutePath.optional().register(KEY_FACTS, {
      description: 'A file with the groups of these accounts, in the format of group(5).',
      otherwise: 'none',
      example: '/etc/atelier/group',
      right: ABSOLUTE_PATH,
      reloadable: true,
    }),
  })
  .refine((auth) => auth.method !== 'openid' || auth.openid_issuer !== undefined, {
    path: ['openid_issuer'],
    error: 'is missing; the method openid needs the URL of the identity provider',
    when: unlessWrong('method', 'openid_issuer'),
  })
  .refine((auth) => auth.method !== 'openid' || auth.openid_client_id !== undefined, {
    path: ['openid_client_id'],
    error: 'is missing; the method openid needs the client id of Atelier at the identity provider',
    when: unlessWrong('method', 'openid_client_id'),
  })
  .refine(
    (auth) => !auth.openid_accounts.includes('files') || auth.openid_passwd_file !== undefined,
    {
      path: ['openid_passwd_file'],
      error: 'is missing; the source "files" of auth.openid_accounts needs it',
      when: unlessWrong('openid_accounts', 'openid_passwd_file'),
    },
  )
  .refine(({ method, proxied_from: from }) => method !== 'proxied' || from.length > 0, {
    path: ['proxied_from'],
    error:
      'is missing; the method proxied needs the addresses of the proxies whose header this server should trust',
    when: unlessWrong('method', 'proxied_from'),
  })
  .refine(({ method, proxied_secret: secret }) => method !== 'proxied' || secret !== undefined, {
    path: ['proxied_secret'],
    error:
      "is missing; the method proxied needs a secret from the proxy, because other clients may reach this server from the proxy's address",
    when: unlessWrong('method', 'proxied_secret'),
  })
  .prefault({})

/** Returns how the tables contradict each other, as text that follows `launcher.user`, or undefined. */
export function contradiction(tables: {
  readonly auth: { readonly method: SignInMethod }
  readonly launcher: { readonly user?: string | undefined }
}): string | undefined {
  const { method } = tables.auth
  if (method === 'link' || tables.launcher.user === undefined) return undefined
  return `cannot be set with auth.method = "${method}": then all sessions run as their users' own accounts. Remove it, or set auth.method = "link"`
}
