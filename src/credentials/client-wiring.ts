import type { CredentialTable } from '../config/tables/credentials-table.ts'

/** Stands for the private folder in a text. The configuration allows no spaces in its values. */
export const FOLDER = ' FOLDER '

/** How the programs of a kind find their credential. */
export interface Wiring {
  readonly variables: Readonly<Record<string, string | undefined>>
  /** A shell command that succeeds if the user has own settings, which the variables would override. */
  readonly hasOwn: string
  /** The content of the file NAME.json. */
  readonly json?: object
  /** The credential as a named profile, if its clients have these. */
  readonly profile?: { readonly format: ProfileFormat; readonly lines: readonly string[] }
}

/** How the clients of a kind find their profiles. */
export interface ProfileFormat {
  readonly fileVariable: string
  readonly nameVariable: string
  /** The user's own file, below the home. */
  readonly ownFile: string
  readonly defaultHeading: string
  readonly headingOf: (name: string) => string
}

const AWS_PROFILES: ProfileFormat = {
  fileVariable: 'AWS_CONFIG_FILE',
  nameVariable: 'AWS_PROFILE',
  ownFile: '.aws/config',
  defaultHeading: '[default]',
  headingOf: (name) => `[profile ${name}]`,
}

const DATABRICKS_PROFILES: ProfileFormat = {
  fileVariable: 'DATABRICKS_CONFIG_FILE',
  nameVariable: 'DATABRICKS_CONFIG_PROFILE',
  ownFile: '.databrickscfg',
  defaultHeading: '[DEFAULT]',
  headingOf: (name) => `[${name}]`,
}

const anySet = (...names: readonly string[]) =>
  `[ -n "${names.map((name) => `\${${name}:-}`).join('')}" ]`
/** Succeeds if the default profile in a file of AWS has credentials. */
const hasDefault = (variable: string, file: string) =>
  `sed -En '/^\\[(profile +)?default]/,/^\\[/p' "\${${variable}:-$HOME/.aws/${file}}" 2>/dev/null | grep -Eiq '^ *(aws_access|role_arn|sso_|credential_)'`

/** Returns how clients find a credential; undefined if they need no settings of ours. */
export function wiringOf(name: string, table: CredentialTable, user: string): Wiring | undefined {
  const { kind, role, audience, client_id: client } = table
  const file = `${FOLDER}/${name}`
  if (kind === 'aws') {
    const session = user
      .replaceAll(/[^\w+=,.@-]/g, '-')
      .padEnd(2, '-')
      .slice(0, 64)
    return {
      variables: {
        // Keys would win over a credential that the user has chosen.
        AWS_ACCESS_KEY_ID: undefined,
        AWS_SECRET_ACCESS_KEY: undefined,
        AWS_SESSION_TOKEN: undefined,
        AWS_WEB_IDENTITY_TOKEN_FILE: file,
        AWS_ROLE_ARN: role,
        AWS_ROLE_SESSION_NAME: session,
        ...(table.url !== undefined && { AWS_ENDPOINT_URL_STS: table.url }),
      },
      profile: {
        format: AWS_PROFILES,
        lines: [
          // The line is the same in all runs, so that users can copy it to their own file.
          `credential_process = sh -c 'sh "$ATELIER_CREDENTIAL_DIR/.aws-keys" ${name}'`,
          ...(table.url === undefined ? [] : [`endpoint_url = ${table.url}`]),
        ],
      },
      hasOwn: [
        anySet('AWS_ROLE_ARN', 'AWS_PROFILE', 'AWS_DEFAULT_PROFILE', 'AWS_ACCESS_KEY_ID'),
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
        // For databricks-sdk before 0.103.
        DATABRICKS_OIDC_TOKEN_FILE: file,
        DATABRICKS_CLIENT_ID: client,
      },
      profile: {
        format: DATABRICKS_PROFILES,
        lines: [
          `host = ${table.url}`,
          'auth_type = file-oidc',
          `oidc_token_filepath = ${file}`,
          ...(client === undefined ? [] : [`client_id = ${client}`]),
        ],
      },
      hasOwn: `${anySet('DATABRICKS_HOST', 'DATABRICKS_TOKEN', 'DATABRICKS_CONFIG_PROFILE')} || [ -e ~/.databrickscfg ]`,
    }
  }
  if (kind !== 'kerberos') return undefined
  return { variables: { KRB5CCNAME: `FILE:${file}` }, hasOwn: anySet('KRB5CCNAME') }
}
