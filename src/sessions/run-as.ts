import { nanoid } from 'nanoid'
import { endJob } from '../launcher/end-job.ts'
import { FULL_DISK_TAG } from '../launcher/service/job.ts'
import type { Launcher } from '../launcher/service/launcher.ts'
import type { Need } from './helper/next-helper-step.ts'
import type { RunAs } from '../environments/versions.ts'

const LIMIT_MS = 60_000
const MAX_PRINTED = 1_048_576

/** What a script of Atelier is for, and how long it may run. */
export interface ScriptKind {
  readonly name: string
  /** In ms. */
  readonly limit?: number
  /** After this many characters, the rest of its output is dropped. */
  readonly maxLength?: number
  /** Whether the output so far counts if the script reaches its limit. */
  readonly partial?: boolean
  /** The default is `work`. */
  readonly need?: Need
  /** Whether it must also start while the server's disk is full. */
  readonly runsOnFullDisk?: boolean
}

/** Runs scripts through the Launcher, because only the Launcher can run as any account. Returns what the script printed. */
export function runAsBy(
  deps: {
    readonly launcher: Pick<Launcher, 'submit' | 'output' | 'get' | 'control'>
    readonly homeOf: (user: string) => Promise<string>
    /** The Launcher cluster of sessions on this server, if it is not the default one. */
    readonly cluster?: string | undefined
  },
  kind: ScriptKind,
): RunAs {
  const { launcher, homeOf, cluster } = deps
  const { name } = kind
  return async (user, script, environment = {}) => {
    const run = await launcher.submit(
      {
        user,
        cluster,
        name,
        exe: '/bin/sh',
        args: ['-c', script],
        environment,
        workingDirectory: await homeOf(user),
        tags: [`atelier-${name}`, ...(kind.runsOnFullDisk ? [FULL_DISK_TAG] : [])],
      },
      `${name}.${nanoid()}`,
    )
    try {
      return await collectPrinted(kind, async function* (over) {
        for await (const { type, output } of launcher.output(run.id, over)) {
          if (type !== 'stderr') yield output
        }
      })
    } finally {
      // Most runs have ended by now. The others exceeded a limit.
      await endJob(launcher, run, 'kill').catch(() => undefined)
    }
  }
}

/** Returns the output of a script. `read` yields it until the script ends, or until its signal reports the time limit. */
export async function collectPrinted(
  { limit = LIMIT_MS, maxLength = MAX_PRINTED, partial = false }: ScriptKind,
  read: (over: AbortSignal) => AsyncIterable<string>,
): Promise<string> {
  let printed = ''
  const over = AbortSignal.timeout(limit)
  try {
    for await (const text of read(over)) {
      printed += text
      if (printed.length > maxLength) break
    }
    return printed
  } catch (error) {
    if (partial && over.aborted) return printed
    throw error
  }
}
