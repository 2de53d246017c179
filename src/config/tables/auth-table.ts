import { z } from 'zod'
import { KEY_FACTS, nameList, optionalPath, secondsWithin, YEAR_SECONDS } from '../key-facts.ts'
import { A_NETWORK, networks } from '../networks.ts'

export const SIGN_IN_METHODS = ['link', 'pam', 'proxied', 'openid', 'saml'] as const

type SignInMethod = (typeof SIGN_IN_METHODS)[number]

/** Returns whether users of this method sign in at an identity provider, whose claims expire. */
export function usesProvider(method: SignInMethod): boolean {
  return !['link', 'pam', 'proxied'].includes(method)
}

/** Returns whether the configuration promises that the provider's tokens outlast the user's session there. */
export function renewsOffline(auth: {
  readonly openid_scopes: readonly string[]
  readonly oauth_service?: string | undefined
}): boolean {
  return hasOrganisations(auth) || auth.openid_scopes.includes('offline_access')
}

function hasOrganisations(auth: { readonly oauth_service?: string | undefined }): boolean {
  return auth.oauth_service === 'github' || auth.oauth_service === 'gitea'
}

/** Where Atelier finds the accounts of users who sign in at an identity provider. */
const ACCOUNT_SOURCES = ['system', 'files', 'claims', 'shared'] as const

export type AccountSourceName = (typeof ACCOUNT_SOURCES)[number]

/** HTTPS except on this machine, because a forged provider could sign in as anybody. */
const ISSUER =
  /^(?:https:\/\/[^\s/?#@]+|http:\/\/(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?)(?:\/[^\s?#]*)?$/

/** The same as an issuer, but with an optional query. */
export const PROVIDER_URL = new RegExp(ISSUER.source.replace(/\$$/, String.raw`(?:\?[^\s#]*)?$`))

const shortText = z.string().min(1).max(255)

const endpoint = (description: string, path: string) =>
  z
    .string()
    .regex(ISSUER)
    .optional()
    .register(KEY_FACTS, {
      description,
      otherwise: 'that of GitHub or Gitea; the service "other" needs one',
      example: `https://sso.example.com/${path}`,
      right: 'a URL of https',
      reloadable: true,
    })

const lasting = secondsWithin(z.int().positive().max(YEAR_SECONDS))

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

const oneOrMoreGroups = z.union([z.string().min(1), nameList.min(1)])
const headerName = z.string().regex(/^[A-Za-z0-9-]{1,64}$/)
const printableSecret = z.string().regex(/^[\x21-\x7e]{16,200}$/)
const scopeList = z.array(z.string().regex(/^[\x21\x23-\x5b\x5d-\x7e]+$/))
const domainList = z.array(z.string().regex(/^[A-Za-z0-9][A-Za-z0-9.-]*$/))
const sourceList = z.array(z.enum(ACCOUNT_SOURCES)).min(1)
const organisationList = z.array(z.string().regex(/^[\w.-]{1,100}$/))

/** `[auth]`: which users may sign in, how, and for how long. */
export const authTable = z
  .strictObject({
    method: z.enum(SIGN_IN_METHODS).default('link').register(KEY_FACTS, {
      description:
        'How users sign in. link: a single user, with a link that works once. pam: every account of this system, with user name and password. proxied: a proxy signs users in and names them in a header. openid: users sign in at an identity provider that supports OpenID Connect. saml: users sign in at an identity provider that supports SAML 2.0.',
    }),
    required_group: oneOrMoreGroups.optional().register(KEY_FACTS, {
      description:
        'Only members of this group may sign in, or with a list the members of any of its groups. Users who leave these groups lose access within about a minute.',
      otherwise: 'every account may sign in',
      example: 'workbench',
      right: 'the name of a group, or a list such as ["staff", "students"]',
      reloadable: true,
    }),
    reader_group: oneOrMoreGroups.optional().register(KEY_FACTS, {
      description:
        'Members of this group at the identity provider may sign in without being in auth.required_group. They get no account, and can only open publications.',
      otherwise: 'no such users',
      example: 'staff',
      right: 'the name of a group, or a list such as ["staff", "board"]',
      reloadable: true,
    }),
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
    confirmation_seconds: lasting(
      7 * 86_400,
      3600,
      'How long access and schedules last after a sign-in at the identity provider, if Atelier cannot ask the provider again, as with SAML. A user whom the provider disables may keep access for this long.',
    ),
    outage_grace_seconds: lasting(
      86_400,
      300,
      'While the name service (sssd, LDAP) does not answer, users keep their access and groups for this long after their last successful lookup on a node.',
    ),
    proxied_header: headerName.default('x-atelier-user').register(KEY_FACTS, {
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
    proxied_secret: printableSecret.optional().register(KEY_FACTS, {
      description:
        'The secret that the proxy sends with each request in the header x-atelier-proxy-secret. Without it, any user with a session on the same host could impersonate other users.',
      otherwise: 'none; the method proxied needs one',
      example: 'a-long-random-text-of-your-own',
      right: 'a string of 16 to 200 printable characters without spaces',
      secret: true,
      reloadable: true,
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
    openid_client_id: shortText.optional().register(KEY_FACTS, {
      description: 'The client id that the identity provider has given to Atelier.',
      otherwise: 'none; the method openid needs one',
      example: 'atelier',
      reloadable: true,
    }),
    openid_client_secret_file: optionalPath({
      description:
        'A file that contains the client secret. The node reads it at each sign-in. Other users must not be able to read it.',
      otherwise: 'none, for a client that has no secret',
      example: '/etc/atelier/openid-client-secret',
      reloadable: true,
    }),
    openid_scopes: scopeList.default(['openid', 'profile', 'email']).register(KEY_FACTS, {
      description:
        'The scopes that Atelier requests. Some providers send groups only with a scope of their own.',
      right: 'a list of scopes, such as ["openid", "profile", "groups"]',
      reloadable: true,
    }),
    openid_offline_access: z.boolean().default(true).register(KEY_FACTS, {
      description:
        'Whether Atelier also requests the scope offline_access if the provider offers it. With that scope, Atelier can ask the provider about users who are away.',
      reloadable: true,
    }),
    openid_renew_seconds: lasting(
      300,
      60,
      'How often Atelier asks the identity provider again about each user, with a refresh token. A user loses access if the refusal is certain.',
    ),
    openid_doubt_seconds: lasting(
      3 * 86_400,
      60,
      'How long a user keeps access and schedules if a renewal leaves in doubt whether the user has left the identity provider. A new sign-in ends the doubt.',
    ),
    openid_user_claim: shortText.default('preferred_username').register(KEY_FACTS, {
      description:
        'The claim that contains the name of the account. Choose one that users cannot change themselves.',
      reloadable: true,
    }),
    openid_mail_claim: shortText.optional().register(KEY_FACTS, {
      description:
        "The claim that contains a user's address for mail. Atelier trusts it without verification, so choose one that users cannot change themselves. It does not decide who may sign in.",
      otherwise: 'the claim email, if the provider has verified it',
      example: 'email',
      reloadable: true,
    }),
    openid_domains: domainList.default([]).register(KEY_FACTS, {
      description:
        'The domains of users whose names are addresses. Atelier removes them, so that alice@example.com has the account alice, and refuses addresses of other domains. It also applies to the method saml.',
      otherwise: 'names stay as they are',
      example: ['example.com'],
      right: 'a list of domains, such as ["example.com"]',
      reloadable: true,
    }),
    openid_trust_plain_names: z.boolean().default(false).register(KEY_FACTS, {
      description:
        'Whether names without a domain count as users of auth.openid_domains. Otherwise they need a verified email address there, and the method saml refuses them. Set it only if the provider gives such names to your own users alone.',
      reloadable: true,
    }),
    openid_groups_claims: z.array(shortText).default(['groups']).register(KEY_FACTS, {
      description:
        "The claims that contain the user's groups or roles. Dots lead into objects, as in realm_access.roles. These groups count like those of the system.",
      right: 'a list of claims, such as ["groups", "roles"]',
      reloadable: true,
    }),
    openid_accounts: sourceList.default(['system']).register(KEY_FACTS, {
      description:
        'Where Atelier finds user id, group id and home of a user, in this order. system: the accounts of this server. files: auth.openid_passwd_file. claims: the claims uidNumber, gidNumber and homeDirectory. shared: auth.openid_shared_uid and /home/NAME for everybody, for Kubernetes. Sessions on the nodes themselves always need an account of the system. It also applies to the method saml, whose attributes count as claims.',
      right: `a list of ${ACCOUNT_SOURCES.map((name) => `"${name}"`).join(', ')}`,
      reloadable: true,
    }),
    openid_shared_uid: z.int().min(1).max(2_147_483_647).default(1000).register(KEY_FACTS, {
      description:
        'The user id and group id of all users whose accounts come from the source shared of auth.openid_accounts.',
      right: 'a whole number from 1 to 2147483647',
    }),
    openid_accounts_directory: optionalPath({
      description:
        'A directory in which the node writes the accounts of these users to the files passwd and group. In a container, the name service of the Launcher reads them there (libnss-extrausers).',
      otherwise: 'none',
      example: '/var/lib/extrausers',
    }),
    openid_passwd_file: optionalPath({
      description: 'A file of accounts in the format of passwd(5), for auth.openid_accounts.',
      otherwise: 'none; the source files needs one',
      example: '/etc/atelier/passwd',
      reloadable: true,
    }),
    openid_group_file: optionalPath({
      description: 'A file with the groups of these accounts, in the format of group(5).',
      otherwise: 'none',
      example: '/etc/atelier/group',
      reloadable: true,
    }),
    oauth_service: z.enum(['github', 'gitea', 'other']).optional().register(KEY_FACTS, {
      description:
        'For the method openid, a provider that has only OAuth 2. auth.openid_issuer is then its address, such as https://github.com.',
      otherwise: 'the provider has OpenID Connect',
      example: 'github',
    }),
    oauth_organisations: organisationList.default([]).register(KEY_FACTS, {
      description:
        'The organisations at GitHub or Gitea whose members may sign in. They count as groups, and their teams as ORGANISATION:TEAM.',
      otherwise: 'none; these services need one',
      example: ['example-lab'],
      right: 'a list of names, such as ["example-lab"]',
      reloadable: true,
    }),
    oauth_authorize_url: endpoint('The page at which users approve the sign-in.', 'authorize'),
    oauth_token_url: endpoint('The endpoint that issues access tokens.', 'token'),
    oauth_user_url: endpoint('The endpoint that describes the user of a token in JSON.', 'user'),
    saml_metadata_url: z.string().regex(PROVIDER_URL).optional().register(KEY_FACTS, {
      description:
        'The URL of the metadata of the SAML identity provider. The node reads it at each sign-in, so new certificates need no change here.',
      otherwise: 'none; the method saml needs it or auth.saml_metadata_file',
      example: 'https://sso.example.com/realms/staff/protocol/saml/descriptor',
      right: 'a URL of https',
      reloadable: true,
    }),
    saml_metadata_file: optionalPath({
      description:
        'A file with the metadata of the SAML identity provider, instead of auth.saml_metadata_url. The node reads it at each sign-in.',
      otherwise: 'none',
      example: '/etc/atelier/saml-provider.xml',
      reloadable: true,
    }),
    saml_entity_id: z.string().max(1024).regex(/^\S+$/).optional().register(KEY_FACTS, {
      description:
        'The name under which the SAML identity provider knows Atelier. Providers also call it audience, identifier or client id.',
      otherwise: "the URL of Atelier's own metadata",
      example: 'urn:example:atelier',
      right: 'a URI without spaces',
      reloadable: true,
    }),
    saml_user_attribute: shortText.default('uid').register(KEY_FACTS, {
      description:
        'The name or friendly name of the attribute that contains the name of the account, or "NameID". Choose one that users cannot change themselves.',
      reloadable: true,
    }),
    saml_groups_attributes: z.array(shortText).default(['groups']).register(KEY_FACTS, {
      description:
        "The attributes that contain the user's groups or roles. These groups count like those of the system.",
      right: 'a list of attributes, such as ["groups", "eduPersonEntitlement"]',
      reloadable: true,
    }),
    saml_subject_attribute: shortText.optional().register(KEY_FACTS, {
      description:
        'The attribute that identifies a person for ever, or "NameID" for a NameID of any format except transient. Atelier binds each user name to this value, so a later change locks out the users who have signed in.',
      otherwise: 'the NameID, which must have the format persistent',
      example: 'urn:oasis:names:tc:SAML:attribute:subject-id',
      reloadable: true,
    }),
    saml_key_file: optionalPath({
      description:
        'A file with an RSA key in PEM, with which Atelier signs its SAML requests and decrypts assertions. All nodes need the same key, and other users must not be able to read it.',
      otherwise: 'requests are not signed, and assertions must not be encrypted',
      example: '/etc/atelier/saml.key',
      reloadable: true,
    }),
    saml_certificate_file: optionalPath({
      description: "The certificate of auth.saml_key_file in PEM, for Atelier's own metadata.",
      otherwise: 'none; auth.saml_key_file needs one',
      example: '/etc/atelier/saml.pem',
      reloadable: true,
    }),
  })
  .refine(
    ({ method, saml_metadata_url: url, saml_metadata_file: file }) =>
      method !== 'saml' || (url === undefined) !== (file === undefined),
    {
      path: ['saml_metadata_url'],
      error: 'or auth.saml_metadata_file must be set for the method saml, but not both',
      when: unlessWrong('method', 'saml_metadata_url', 'saml_metadata_file'),
    },
  )
  .refine(
    ({ method, saml_key_file: key, saml_certificate_file: certificate }) =>
      method !== 'saml' || (key === undefined) === (certificate === undefined),
    {
      path: ['saml_key_file'],
      error: 'and auth.saml_certificate_file belong together; set both or neither',
      when: unlessWrong('method', 'saml_key_file', 'saml_certificate_file'),
    },
  )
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
  .refine((auth) => !hasOrganisations(auth) || auth.oauth_organisations.length > 0, {
    path: ['oauth_organisations'],
    error: 'is missing; without it, every user of the service could sign in',
    when: unlessWrong('oauth_service', 'oauth_organisations'),
  })
  .refine(
    (auth) =>
      auth.oauth_service !== 'other' ||
      (auth.oauth_authorize_url && auth.oauth_token_url && auth.oauth_user_url) !== undefined,
    {
      path: ['oauth_service'],
      error:
        'is "other", which needs auth.oauth_authorize_url, auth.oauth_token_url and auth.oauth_user_url',
      when: unlessWrong(
        'oauth_service',
        'oauth_authorize_url',
        'oauth_token_url',
        'oauth_user_url',
      ),
    },
  )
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

/** Returns the groups of `auth.required_group`; none if every account may sign in. */
export function requiredGroups(value: string | readonly string[] | undefined): readonly string[] {
  return [value ?? []].flat()
}
