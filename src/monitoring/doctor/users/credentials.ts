import { execa } from 'execa'
import { fetchFromProvider } from '../../../auth/openid/provider-fetch.ts'
import type { Config } from '../../../config.ts'
import { isProfile, sourceOf, usesSource } from '../../../config/tables/credentials-table.ts'
import { audienceOf, DOCUMENTS, issuerOf } from '../../../credentials/issuer/issuer.ts'
import { packageCommand } from '../../../system/package-manager.ts'
import { type Check, failed, type Finding, ok, warning } from '../check.ts'

/** Checks that tickets can be renewed, that tokens are distinct, and that the issuer's address has the current keys. */
export const credentials: Check = {
  name: 'credentials',
  area: 'users',
  looksAt: 'whether other services can accept the credentials of sessions and jobs',
  isFor: (config) => Object.keys(config.credentials).length > 0,
  dependsOn: ['database'],
  async run({ config, database, signal }) {
    if (usesSource(config, 'kerberos')) {
      if (config.auth.method !== 'pam') {
        return failed(
          'Only a password sign-in gives a Kerberos ticket.',
          'Set auth.method to "pam".',
        )
      }
      if ((await execa('sh', ['-c', 'command -v kinit'], { reject: false })).failed) {
        return failed(
          'kinit is missing, so no ticket is renewed.',
          `Run: ${packageCommand(['krb5-user'])}`,
        )
      }
    }
    if (!usesSource(config, 'issuer')) return ok('The credentials are configured.')
    const url = issuerOf(config) + DOCUMENTS.keys
    const request = {
      method: 'GET',
      headers: {},
      body: undefined,
      redirect: 'manual',
      signal,
    } as const
    const text = await fetchFromProvider(url, request).then((response) => response.text(), String)
    const keys = await (
      await database()
    ).query<{ id: string }>('select id from atelier.signing_keys')
    if (keys.length === 0 || keys.some(({ id }) => !text.includes(id))) {
      const mend =
        'Correct issuer.url, or upload the files of "atelier credential documents" there.'
      return failed(
        `${url} does not have the current keys, so other services refuse the tokens.`,
        mend,
      )
    }
    return sharedAudience(config) ?? leakingVariables(config) ?? ok(`${url} has the current keys.`)
  },
}

/** Finds two credentials for different groups that a service cannot tell apart by their audience. */
export function sharedAudience({
  credentials: tables,
}: Pick<Config, 'credentials'>): Finding | undefined {
  const all = Object.entries(tables).filter(([, table]) => sourceOf(table) === 'issuer')
  for (const [name, table] of all) {
    const { kind, groups, url, role } = table
    // Roles of AWS and SeaweedFS have a trust policy that can test another claim. Those of MinIO have none.
    const isOwnStore =
      kind === 'aws' &&
      (url !== undefined || role?.startsWith('arn:minio:')) &&
      !role?.startsWith('arn:aws:iam:')
    if (kind !== 'token' && kind !== 'databricks' && !isOwnStore) continue
    const [other] =
      all.find(
        ([, each]) =>
          audienceOf(each) === audienceOf(table) && String(each.groups) !== String(groups),
      ) ?? []
    if (other === undefined) continue
    return (isOwnStore ? failed : warning)(
      `The tokens of ${other} have the audience of ${name}, but other groups.`,
      'Give each its own audience.',
    )
  }
  return undefined
}

function leakingVariables({ credentials: tables }: Config): Finding | undefined {
  const [name] =
    Object.entries(tables).find(
      ([, each]) => each.kind === 'databricks' && !isProfile(each) && each.automatic !== false,
    ) ?? []
  if (name === undefined) return undefined
  return warning(
    `Programs that name another Databricks host send it the token of ${name}.`,
    `Remove credentials.${name}.variables from the configuration.`,
  )
}
