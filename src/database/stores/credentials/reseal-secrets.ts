import type { ClusterKey } from '../../../auth/cluster-key.ts'
import { SecretBox } from '../../../credentials/secrets/secret-box.ts'
import type { StoredSecret } from '../../../credentials/secrets/secret.ts'
import { lostVariables, type Variables } from '../../../jobs/requests/job-variables.ts'
import { findGroups } from '../../../system/accounts/accounts.ts'
import type { Database } from '../../connect.ts'
import { paused } from '../auth/end-credentials.ts'
import { rewriteVariables } from '../jobs/variable-rows.ts'

type Secret = Pick<StoredSecret, 'user' | 'group' | 'name' | 'sealed' | 'isAutomatic'> & {
  readonly id: string
}

/** What no known cluster key opens, as texts such as "API_KEY of ada". */
export interface LostSecrets {
  readonly secrets: readonly string[]
  /** The schedules that lack a variable or a secret of their user, and are now paused. */
  readonly schedules: readonly string[]
}

/** Encrypts secrets and variables with the `current` key, as far as the `old` one opens them. No node may be running. */
export async function resealSecrets(
  database: Pick<Database, 'query'>,
  keys: { readonly current: ClusterKey | undefined; readonly old: ClusterKey | undefined },
  groupsOf = findGroups,
): Promise<LostSecrets> {
  const [schema] = await database.query<{ found: string | null }>(
    `select to_regclass('atelier.secrets') as found`,
  )
  // No node of this version has used the database.
  if (!schema?.found) return { secrets: [], schedules: [] }
  const [current, old] = [keys.current, keys.old].map((key) => key && new SecretBox(key))
  if (current && old)
    await rewriteVariables(database, 'encrypted', (each) =>
      current.sealVariables(old.openVariables(each)),
    )
  const all = await database.query<Secret>(
    `select id, user_name as user, group_name as group, name, sealed, is_automatic as "isAutomatic"
     from atelier.secrets order by user_name, group_name, name`,
  )
  const lost = []
  for (const secret of all.filter(({ sealed }) => current?.open(sealed) === undefined)) {
    const value = old?.open(secret.sealed)
    if (current === undefined || value === undefined) lost.push(secret)
    else
      await database.query('update atelier.secrets set sealed = $2 where id = $1', [
        secret.id,
        current.seal(value),
      ])
  }
  return {
    secrets: lost.map(({ name, user, group }) => `${name} of ${user ?? `@${group}`}`),
    schedules: await pauseSchedules(database, current, lost, groupsOf),
  }
}

async function pauseSchedules(
  database: Pick<Database, 'query'>,
  box: SecretBox | undefined,
  lost: readonly Secret[],
  groupsOf: typeof findGroups,
) {
  const all = await database.query<{
    id: string
    user: string
    name: string
    variables: Variables
  }>(
    `select id, user_name as user, name, request -> 'environment' as variables from atelier.schedules order by user_name, name`,
  )
  const named = lost.flatMap(({ group }) => group ?? [])
  const groups = new Map<string, readonly string[] | undefined>()
  for (const user of new Set(named.length > 0 ? all.map((each) => each.user) : [])) {
    // Without the name service the schedule stays on, and each run fails with the secret's name.
    groups.set(user, await groupsOf(user, named).catch(() => undefined))
  }
  const lacking = all.flatMap(({ id, user, name, variables }) => {
    // A schedule names its other secrets in a variable, which is lost with them.
    const secrets = lost
      .filter((each) =>
        each.group === null ? each.user === user : groups.get(user)?.includes(each.group),
      )
      .filter((each) => each.isAutomatic)
      .map((each) => each.name)
    const missing = [...lostVariables(box?.openVariables(variables) ?? variables), ...secrets]
    return missing.length === 0 ? [] : [{ id, text: `${name} of ${user} (${missing.join(', ')})` }]
  })
  const why =
    'Its variables or your secrets were lost with an earlier cluster key. Set them again before you resume it.'
  await database.query(`update atelier.schedules set ${paused(why)} where id = any($1)`, [
    lacking.map(({ id }) => id),
  ])
  return lacking.map(({ text }) => text)
}
