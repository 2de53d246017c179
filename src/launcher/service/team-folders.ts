import { spawn } from 'node:child_process'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { fromLines, type LiveStream } from './live-stream.ts'

/** The name of a team, which is also that of its folder. */
export const TEAM_NAME = /^[a-z0-9][a-z0-9_-]{0,39}$/

/** What a node asks for a team's folder. `adopt` accepts a folder that has files, and `try` only tests the file system. */
export const teamOrder = z.object({
  operation: z.enum(['try', 'create', 'adopt', 'apply', 'remove']),
  name: z.string().regex(TEAM_NAME),
  grants: z
    .array(z.object({ isGroup: z.boolean(), id: z.uint32(), canWrite: z.boolean() }))
    .default([]),
  /** The uid of the user who has asked for a repair. */
  asker: z.uint32().nullable().default(null),
})

/** See `teamOrder`. */
export type TeamOrder = z.input<typeof teamOrder>

/** The progress of an order, about once a second. */
export const teamReport = z.object({
  isDone: z.boolean(),
  checked: z.int(),
  /** The number of entries that keep other permissions, and the first of their paths. */
  left: z.int(),
  examples: z.array(z.string()),
  problem: z.string().nullable(),
})

/** See `teamReport`. */
export type TeamReport = z.output<typeof teamReport>

/** What the program for team folders reads from its standard input. */
export interface TeamWork extends z.output<typeof teamOrder> {
  readonly directory: string
  /** The account that owns the directory and each team's folder. */
  readonly keeper: { readonly name: string; readonly uid: number; readonly gid: number }
  readonly minimumUid: number
}

/** The Launcher's own settings for team folders. A Launcher without root has no `keeper`. */
export interface TeamFolderParts {
  readonly program: readonly [string, ...string[]]
  readonly directory: string | undefined
  readonly keeper: TeamWork['keeper'] | undefined
  readonly minimumUid: number
}

/** Runs an order in a process of its own, because it changes its uid and may wait for a file server. Throws TEAM_FOLDER. */
export function runTeamOrder(
  parts: TeamFolderParts | undefined,
  order: z.output<typeof teamOrder>,
): LiveStream<unknown> {
  if (parts?.directory === undefined || parts.keeper === undefined) {
    const message = 'Team folders need a Launcher that root has started with teams.directory.'
    throw new AtelierError('TEAM_FOLDER', message)
  }
  const { program, ...settings } = parts
  const [command, ...args] = program
  const env = { PATH: '/usr/bin:/bin' }
  const child = spawn(command, args, { cwd: '/', env, stdio: ['pipe', 'pipe', 'inherit'] })
  child.on('error', (error) => child.stdout.destroy(error))
  child.stdin.on('error', () => undefined).end(JSON.stringify({ ...order, ...settings }))
  // The program ends at its next report. A signal could end it in the middle of a step.
  return {
    destroy: () => child.stdout.destroy(),
    [Symbol.asyncIterator]: () => fromLines(child.stdout),
  }
}
