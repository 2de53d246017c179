import { randomUUID } from 'node:crypto'
import type { JWTPayload } from 'jose'
import type { Config } from '../../config.ts'
import type { CredentialTable } from '../../config/tables/credentials-table.ts'
import type { Run } from '../run-keys.ts'
import { ALGORITHM } from './signing-keys.ts'

/** The paths of the two public documents, below the issuer. */
export const DOCUMENTS = { discovery: '/.well-known/openid-configuration', keys: '/keys.json' }

/** Returns the address that tokens name as their issuer. */
export function issuerOf(config: Pick<Config, 'issuer' | 'routing'>): string {
  return config.issuer.url ?? `${config.routing.public_url}/credentials`
}

/** Returns the document by which other services find the keys (OpenID Connect Discovery 1.0). */
export function discoveryDocument(issuer: string): object {
  return {
    issuer,
    jwks_uri: issuer + DOCUMENTS.keys,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [ALGORITHM],
    claims_supported:
      'iss sub aud iat exp preferred_username email groups credential session job'.split(' '),
  }
}

export function audienceOf({ kind, audience }: CredentialTable): string {
  return audience ?? (kind === 'azure' ? 'api://AzureADTokenExchange' : 'sts.amazonaws.com')
}

/** Returns the claims of a token for a session or job. */
export function claimsOf(
  config: Pick<Config, 'issuer' | 'routing'>,
  [name, table]: readonly [string, CredentialTable],
  { run, subject, groups }: { run: Run; subject: string; groups: readonly string[] },
): JWTPayload {
  const now = Math.floor(Date.now() / 1000)
  return {
    iss: issuerOf(config),
    sub: subject,
    aud: audienceOf(table),
    iat: now,
    exp: now + config.issuer.token_seconds,
    jti: randomUUID(),
    preferred_username: run.user,
    ...(table.email_domain !== undefined && {
      email: run.user.includes('@') ? run.user : `${run.user}@${table.email_domain}`,
    }),
    groups,
    [run.kind]: run.id,
    credential: name,
    // All roles of AWS share one audience, and its policies can test only a few standard claims.
    ...(table.kind === 'aws' && { amr: [`credential:${name}`] }),
  }
}

/** Returns what the other service needs in order to accept the tokens of this credential, and of no other. */
export function trustPolicy(
  issuer: string,
  [name, table]: readonly [string, CredentialTable],
  subject = 'SUBJECT',
): object {
  const [audience, place] = [audienceOf(table), issuer.replace(/^https?:\/\//, '')]
  if (table.kind === 'aws') {
    const account = table.role?.split(':').slice(0, 5).join(':')
    const statement = {
      Effect: 'Allow',
      Principal: { Federated: `${account}:oidc-provider/${place}` },
      Action: 'sts:AssumeRoleWithWebIdentity',
      Condition: {
        StringEquals: { [`${place}:aud`]: audience },
        'ForAnyValue:StringEquals': { [`${place}:amr`]: `credential:${name}` },
      },
    }
    return { Version: '2012-10-17', Statement: [statement] }
  }
  if (table.kind === 'google') {
    return {
      oidc: { issuerUri: issuer, allowedAudiences: [audience] },
      attributeMapping: { 'google.subject': 'assertion.sub', 'google.groups': 'assertion.groups' },
      attributeCondition: `assertion.credential == '${name}'`,
    }
  }
  const trusted = { issuer, audiences: [audience] }
  if (table.kind === 'azure') return { name: `atelier-${subject}`, ...trusted, subject }
  if (table.kind !== 'databricks') return trusted
  const claim = table.email_domain === undefined ? 'preferred_username' : 'email'
  const person = table.client_id ? { subject } : { subject_claim: claim }
  return { oidc_policy: { ...trusted, ...person } }
}
