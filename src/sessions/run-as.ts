import { nanoid } from 'nanoid'
import type { RunAs } from './ides/environments/versions.ts'
import type { Launcher } from '../launcher/service/launcher.ts'

const LIMIT_MS = 60_000
/** Maximum number of characters; even the longest list of versions is much shorter. */
const MOST_PRINTED = 1_048_576

/**
 * Runs scripts as jobs of the Launcher, because only the Launcher can run as any account. Returns
 * what the script printed. With `partial`, it returns the output so far if the script is stopped
 * after `limit` ms.
 */
export function runAsBy(parts: {
  launcher: Pick<Launcher, 'submit' | 'output' | 'control'>
  homeOf: (user: string) => Promise<string>
  /** Name of the jobs. */
  name?: string
  limit?: number
  partial?: boolean
}): RunAs {
  const { name = 'versions', limit = LIMIT_MS, partial = false } = parts
  return async (user, script, environment = {}) => {
    const { id } = await parts.launcher.submit(
      {
        user,
        name,
        exe: '/bin/sh',
        args: ['-c', script],
        environment,
        workingDirectory: await parts.homeOf(user),
        tags: [`atelier-${name}`],
      },
      `${name}.${nanoid()}`,
    )
    let printed = ''
    const over = AbortSignal.timeout(limit)
    try {
      const written = parts.launcher.output(id, over)
      for await (const { type, output } of written) {
        if (type !== 'stderr') printed += output
        if (printed.length > MOST_PRINTED) break
      }
      return printed
    } catch (error) {
      if (partial && over.aborted) return printed
      throw error
    } finally {
      // Most jobs have ended by now. The others exceeded a limit.
      await parts.launcher.control(id, 'kill').catch(() => undefined)
    }
  }
}
