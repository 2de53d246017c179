import { endpointsOf } from '../auth/oauth/oauth-client.ts'
import { type CredentialTable, sourceOf } from '../config/tables/credentials-table.ts'
import { fromRuntime, programText, withValues } from '../system/program-text.ts'
import { shellQuote } from '../system/shell-quote.ts'

const KEEP_FRESH = programText(new URL('keep-fresh.sh', import.meta.url))

/** Stands for the private folder in a text. The configuration allows no spaces in its values. */
const FOLDER = ' FOLDER '

/** How the programs of a kind find their credential. */
interface Wiring {
  readonly variables: Readonly<Record<string, string | undefined>>
  /** A shell command that succeeds if the user has own settings, which the variables would override. */
  readonly hasOwn: string
  /** The content of the file NAME.json. */
  readonly json?: object
}

const anySet = (...names: readonly string[]) =>
  `[ -n "${names.map((name) => `\${${name}:-}`).join('')}" ]`
/** Succeeds if the default profile in a file of AWS has credentials. */
const hasDefault = (variable: string, file: string) =>
  `sed -n '/^\\[default]/,/^\\[/p' "\${${variable}:-$HOME/.aws/${file}}" 2>/dev/null | grep -Eq '^(aws_access|role_arn|sso_|credential_)'`

function wiringOf(name: string, table: CredentialTable, user: string): Wiring | undefined {
  const { kind, role, audience, client_id: client } = table
  const file = `${FOLDER}/${name}`
  if (kind === 'aws') {
    const session = user
      .replaceAll(/[^\w+=,.@-]/g, '-')
      .padEnd(2, '-')
      .slice(0, 64)
    return {
      variables: {
        AWS_WEB_IDENTITY_TOKEN_FILE: file,
        AWS_ROLE_ARN: role,
        AWS_ROLE_SESSION_NAME: session,
      },
      hasOwn: [
        anySet('AWS_ROLE_ARN', 'AWS_PROFILE', 'AWS_ACCESS_KEY_ID'),
        hasDefault('AWS_SHARED_CREDENTIALS_FILE', 'credentials'),
        hasDefault('AWS_CONFIG_FILE', 'config'),
      ].join(' || '),
    }
  }
  if (kind === 'azure') {
    return {
      variables: {
        AZURE_FEDERATED_TOKEN_FILE: file,
        AZURE_CLIENT_ID: client,
        AZURE_TENANT_ID: table.tenant_id,
        AZURE_AUTHORITY_HOST: table.url ?? 'https://login.microsoftonline.com/',
      },
      hasOwn: `${anySet('AZURE_CLIENT_ID')} || [ -e ~/.azure/msal_token_cache.json ]`,
    }
  }
  if (kind === 'google') {
    const account = `https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/${role}`
    return {
      variables: { GOOGLE_APPLICATION_CREDENTIALS: `${file}.json` },
      hasOwn: `${anySet('GOOGLE_APPLICATION_CREDENTIALS')} || [ -e ~/.config/gcloud/application_default_credentials.json ]`,
      json: {
        type: 'external_account',
        audience,
        subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
        token_url: 'https://sts.googleapis.com/v1/token',
        credential_source: { file },
        ...(role && { service_account_impersonation_url: `${account}:generateAccessToken` }),
      },
    }
  }
  if (kind === 'databricks') {
    return {
      variables: {
        DATABRICKS_HOST: table.url,
        DATABRICKS_AUTH_TYPE: 'file-oidc',
        DATABRICKS_OIDC_TOKEN_FILEPATH: file,
        DATABRICKS_CLIENT_ID: client,
      },
      hasOwn: `${anySet('DATABRICKS_HOST', 'DATABRICKS_TOKEN', 'DATABRICKS_CONFIG_PROFILE')} || [ -e ~/.databrickscfg ]`,
    }
  }
  if (kind !== 'kerberos') return undefined
  return { variables: { KRB5CCNAME: `FILE:${file}` }, hasOwn: anySet('KRB5CCNAME') }
}

/** Returns a text as one word of the shell, with the path of the private folder. */
function word(text: string): string {
  return text.split(FOLDER).map(shellQuote).join('"$ATELIER_CREDENTIAL_DIR"')
}

export interface SetupFacts {
  readonly user: string
  readonly key: string
  /** Where the run reaches nodes, in the order in which it tries them. */
  readonly addresses: readonly string[]
  readonly renewSeconds: number
  /** True for sessions, which have the program as a file. */
  readonly hasRuntime?: boolean
}

/** Returns the shell program that gives a session or job these credentials. It contains the key, so it must be no argument. */
export function runSetup(
  credentials: readonly (readonly [string, CredentialTable])[],
  { user, key, addresses, renewSeconds, hasRuntime }: SetupFacts,
): string {
  const write = (file: string, text: string) => `atelier_write ${file} ${word(text)}`
  const writes = [write('.addresses', addresses.join(' '))]
  const defaults = []
  for (const [name, table] of credentials) {
    const server = sourceOf(table) === 'oauth' ? endpointsOf(table).url : undefined
    if (server !== undefined) defaults.push(`atelier_git ${name} ${shellQuote(server)}`)
    const wiring = wiringOf(name, table, user)
    if (wiring === undefined) continue
    const lines = Object.entries(wiring.variables).map(([variable, value]) =>
      value === undefined ? `unset ${variable}` : `export ${variable}=${word(value)}`,
    )
    writes.push(write(`${name}.env`, lines.join('\n')))
    if (wiring.json) writes.push(write(`${name}.json`, JSON.stringify(wiring.json)))
    defaults.push(`${wiring.hasOwn} || . "$ATELIER_CREDENTIAL_DIR/${name}.env"`)
  }
  const files = credentials.filter(([, table]) => sourceOf(table) !== 'oauth')
  const pause = Math.min(10, renewSeconds)
  return withValues(hasRuntime ? fromRuntime('credentials/keep-fresh.sh') : KEEP_FRESH, {
    GIVEN_KEY: key,
    GIVEN_FILES: files.map(([name]) => name).join(' '),
    GIVEN_WRITES: writes.join('\n'),
    GIVEN_DEFAULTS: defaults.join('\n'),
    GIVEN_PAUSE: String(pause),
    GIVEN_PAUSES: String(Math.floor(renewSeconds / pause)),
  })
}
