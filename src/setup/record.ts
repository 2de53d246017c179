import { createHash } from 'node:crypto'
import { z } from 'zod'
import { tryJson } from '../system/fallbacks.ts'
import { answersSchema } from './answers.ts'
import { PATHS } from './paths.ts'

const syncedAccount = z.object({
  uid: z.int(),
  /** The hash of the password's field in /etc/shadow. */
  password: z.string(),
  expiry: z.string(),
  groups: z.array(z.string()).readonly(),
})

export type SyncedAccount = z.infer<typeof syncedAccount>

const recordSchema = z.object({
  answers: answersSchema,
  origin: z.enum(['new', 'join', 'restore']),
  /** `inputs` is the hash of the answers with which the step was planned. */
  steps: z.record(
    z.string(),
    z.object({ inputs: z.string(), isBegun: z.boolean(), isDone: z.boolean() }),
  ),
  /** The hashes of all contents that setup has given each file, oldest first. */
  files: z.record(z.string(), z.array(z.string())),
  /** The settings that setup has last asked for, as TOML. The next run changes only the keys that differ from them. */
  basis: z.string().optional(),
  /** The name that setup has given the node, if it is not the default. */
  nodeName: z.string().optional(),
  /** The administrator's own values that setup has replaced, as TOML. They return when setup drops these keys. */
  displaced: z.string().optional(),
  /** The accounts that have come from the site, as setup has last set them. What differs here is the administrator's change. */
  accounts: z.record(z.string(), syncedAccount).optional(),
})

/** What setup has done on a server. With it, a later run continues, and recognises its own files. */
export type SetupRecord = z.infer<typeof recordSchema>

export function parseRecord(content: Buffer | undefined): SetupRecord | undefined {
  if (content === undefined) return undefined
  const { data } = recordSchema.safeParse(tryJson(content.toString()))
  if (data !== undefined) return data
  throw new Error(`${PATHS.record} is damaged, or comes from a newer version of Atelier.`)
}

/** These steps say that a server has data, or runs. */
const OF_ROLE = ['secrets', 'restore', 'join', 'services']
/** These would ask for a password or a decision again. */
const SETTLED = ['homes', 'admin-account', 'admin-group']

/** Returns the record of a server that begins anew, in another role or after a removal. Setup still knows its own files. */
export function reopenRecord(record: SetupRecord): SetupRecord {
  const steps = Object.entries(record.steps)
    .filter(([name]) => !OF_ROLE.includes(name))
    .map(([name, step]) => [name, SETTLED.includes(name) ? step : { ...step, isDone: false }])
  return { ...record, steps: Object.fromEntries(steps) }
}

export function hash(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex')
}

/** Returns the hash of a step's inputs. It does not depend on the order of keys, which a stored answer may change. */
export function hashInputs(inputs: unknown): string {
  const sortKeys = (_key: string, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value
  return hash(JSON.stringify(inputs ?? null, sortKeys))
}
