import { randomBytes } from 'node:crypto'
import type { Origin } from '../../../audit/audit-event.ts'
import type { SecretSeeds, SecretStore } from '../../../deliveries/webhooks/webhook-secrets.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { accessValue } from '../users/access-check.ts'

export class PostgresWebhookSecrets extends PostgresStore implements SecretStore {
  async of(user: string, origin?: Origin): Promise<SecretSeeds> {
    return (await this.#find(user)) ?? (await this.#make(user, origin))
  }

  async replace(user: string, origin?: Origin): Promise<SecretSeeds> {
    const [row] = await this.database.query<SecretSeeds>(
      `insert into atelier.webhook_secrets as old (user_name, seed) select $1, $2 where atelier.require_access($3)
       on conflict (user_name) do update
       set seed = excluded.seed, seed_before = old.seed, made_at = now() returning ${SEEDS}`,
      [storableText(user), newSeed(), accessValue(origin)],
    )
    if (row === undefined) throw new Error('the update returned no webhook seed')
    return row
  }

  async #find(user: string): Promise<SecretSeeds | undefined> {
    const [row] = await this.database.query<SecretSeeds>(
      `select ${SEEDS} from atelier.webhook_secrets where user_name = $1`,
      [storableText(user)],
    )
    return row
  }

  async #make(user: string, origin: Origin | undefined): Promise<SecretSeeds> {
    await this.database.query(
      `insert into atelier.webhook_secrets (user_name, seed) select $1, $2 where atelier.require_access($3)
       on conflict do nothing`,
      [storableText(user), newSeed(), accessValue(origin)],
    )
    const made = await this.#find(user)
    if (made === undefined) throw new Error('the new webhook seed is missing')
    return made
  }
}

const SEEDS = `seed, case when made_at > now() - interval '1 day' then seed_before end as before`

function newSeed(): string {
  return randomBytes(16).toString('base64url')
}
