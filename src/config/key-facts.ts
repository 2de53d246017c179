import { z } from 'zod'

/** What users read about a key, in addition to its schema. The example file and messages are built from it. */
export interface KeyFacts {
  /** What the key decides, in sentences. */
  readonly description: string
  readonly unit?: 'seconds' | 'days' | 'MiB' | 'requests per minute' | 'sign-ins per minute'
  /** The least value that makes sense. A smaller one works, with a warning. */
  readonly least?: number
  /** What applies without the key, if it has no default or the default differs between machines. */
  readonly otherwise?: string
  /** A value for the example file, for a key with `otherwise`. */
  readonly example?: string | number | boolean | readonly string[]
  /** What the value must be, if the schema alone does not describe it well. */
  readonly right?: string
  /** Its value is never shown. A key with the suffix `_file` can name a file that contains it. */
  readonly secret?: true
  /** A reload (SIGHUP) applies it; every other key needs a restart. */
  readonly reloadable?: true
}

export const KEY_FACTS = z.registry<KeyFacts>()

/** A path that does not depend on a process's working directory. */
export const absolutePath = z.string().startsWith('/')
/** Describes `absolutePath` in messages. */
export const ABSOLUTE_PATH = 'an absolute path, such as "/srv/atelier"'

/** An absolute path that may be left out. */
export const optionalPath = (facts: KeyFacts) =>
  absolutePath.optional().register(KEY_FACTS, { ...facts, right: ABSOLUTE_PATH })

/** A Linux account name that findAccount accepts. */
export const accountName = z.string().regex(/^[^-\0:/\s][^\0:/\s]*$/)
/** Describes `accountName` in messages. */
export const AN_ACCOUNT = 'the name of an account, such as "atelier"'

export const nameList = z.array(z.string().min(1))

export const CLUSTER_NAME = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/

/** The URL of a node or cluster, without a path. */
export const nodeUrl = z.string().regex(/^https?:\/\/[^\s/?#@]+$/)
/** Describes `nodeUrl` in messages. */
export const A_URL = 'a URL of scheme, host and port, such as "http://node-1.example.com:8787"'

/** Returns a function that defines keys for a time within this range. A reload applies them. */
export const secondsWithin =
  (range: z.ZodNumber) => (standard: number, least: number, description: string) =>
    range
      .default(standard)
      .register(KEY_FACTS, { description, unit: 'seconds', least, reloadable: true })

/** A positive number of seconds, at most a day, for a time that may have a fraction. */
export const seconds = secondsWithin(z.number().positive().max(86_400))

/** A rate per minute; a reload applies it. */
export const perMinute = (
  standard: number,
  least: number,
  what: 'requests' | 'sign-ins',
  description: string,
) =>
  z
    .int()
    .positive()
    .max(1_000_000)
    .default(standard)
    .register(KEY_FACTS, { description, unit: `${what} per minute`, least, reloadable: true })

export const YEAR_SECONDS = 365 * 86_400

/** A whole number of seconds, at most a year, where 0 means never. */
export const secondsOrNever = secondsWithin(z.int().min(0).max(YEAR_SECONDS))
