import { spawn } from 'node:child_process'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { fromLines, type LiveStream } from './live-stream.ts'

/** The name of a team, which is also that of its folder. */
export const TEAM_NAME = /^[a-z0-9][a-z0-9_-]{0,39}$/

const INSPECT_MS = 30_000

const grant = z.object({ isGroup: z.boolean(), id: z.uint32(), canWrite: z.boolean() })

/**
 * What a node asks for a team's folder. `adopt` accepts a folder that has files, and `preview` reports what would happen
 * to them. `try` only tests the file system. `inspect` returns the fingerprints of all folders.
 */
export const teamOrder = z.object({
  operation: z.enum(['try', 'create', 'adopt', 'preview', 'apply', 'inspect', 'remove']),
  name: z.string().regex(TEAM_NAME),
  grants: z.array(grant).default([]),
  /** The members whose account or group is missing. They have no access, and keep their files. */
  absent: z.array(grant).default([]),
  /** Whether an owner has allowed copies of the entries that cannot be changed. */
  mayCopy: z.boolean().default(false),
  /** Whether the team gets what the folder's group can read, also from system accounts. */
  isAdopting: z.boolean().default(false),
  /** The name and uid of the user who creates or removes the folder. */
  requester: z.string().nullable().default(null),
  /** The uid of the user who has asked for a repair. */
  asker: z.uint32().nullable().default(null),
})

/** See `teamOrder`. */
export type TeamOrder = z.input<typeof teamOrder>

/** Why an entry keeps other permissions than the team's. */
export const UNCHANGED_REASONS = [
  'private',
  'system',
  'linked',
  'reader',
  'not-copied',
  'failed',
] as const

/** One of `UNCHANGED_REASONS`. */
export type UnchangedReason = (typeof UNCHANGED_REASONS)[number]

/** The progress of an order, about once a second. */
export const teamReport = z.object({
  isDone: z.boolean(),
  checked: z.int(),
  /** The number of entries that keep other permissions, and the first of their paths. */
  left: z.int(),
  examples: z.array(z.string()),
  problem: z.string().nullable(),
  unchanged: z
    .array(
      z.object({ reason: z.enum(UNCHANGED_REASONS), count: z.int(), paths: z.array(z.string()) }),
    )
    .default(() => []),
  /** The number of entries that should pass to the keeper. */
  taken: z.int().default(0),
  /** By the name of a team: a text that changes with the owner and the ACL of its top folder. */
  fingerprints: z.record(z.string(), z.string()).default(() => ({})),
  /** In a preview: the group of the folder. */
  group: grant.optional(),
  /** After `try`: whether the system's `mkdir` gives folders in a team a wrong mode. */
  isMkdirWrong: z.boolean().optional(),
})

/** See `teamReport`. */
export type TeamReport = z.output<typeof teamReport>

/** Returns the report of an order that has just begun. */
export function emptyReport(): TeamReport {
  return teamReport.parse({ isDone: false, checked: 0, left: 0, examples: [], problem: null })
}

/** What the program for team folders reads from its standard input. */
export interface TeamWork extends z.output<typeof teamOrder> {
  readonly directory: string
  /** The account that owns the directory and each team's folder. */
  readonly keeper: { readonly name: string; readonly uid: number; readonly gid: number }
  readonly minimumUid: number
}

/** The Launcher's own settings for team folders. A Launcher without root has no `keeper`. */
export interface TeamFolderDeps {
  readonly program: readonly [string, ...string[]]
  readonly directory: string | undefined
  readonly keeper: TeamWork['keeper'] | undefined
  readonly minimumUid: number
}

/** Runs an order in a process of its own, because it changes its uid and may wait for a file server. Throws TEAM_FOLDER. */
export function runTeamOrder(
  deps: TeamFolderDeps | undefined,
  order: z.output<typeof teamOrder>,
): LiveStream<unknown> {
  if (deps?.directory === undefined || deps.keeper === undefined) {
    const message = 'Team folders need a Launcher that root has started with teams.directory.'
    throw new AtelierError('TEAM_FOLDER', message)
  }
  const { program, ...settings } = deps
  const [command, ...args] = program
  const env = { PATH: '/usr/bin:/bin' }
  // The regular checks would pile up while a file server is away. They change nothing, so they can be killed.
  const limit =
    order.operation === 'inspect' && ({ timeout: INSPECT_MS, killSignal: 'SIGKILL' } as const)
  const child = spawn(command, args, {
    ...limit,
    cwd: '/',
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  child.on('error', (error) => child.stdout.destroy(error))
  child.stdin.on('error', () => undefined).end(JSON.stringify({ ...order, ...settings }))
  // The program ends at its next report. A signal could end it in the middle of a step.
  return {
    destroy: () => child.stdout.destroy(),
    [Symbol.asyncIterator]: () => fromLines(child.stdout),
  }
}
