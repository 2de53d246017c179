import { posix } from 'node:path'
import { z } from 'zod'
import { programText, withValues } from '../../system/program-text.ts'

const SCRIPT = programText(new URL('largest.sh', import.meta.url))
const SIZE = /ATELIER-SIZE (entry|pip|uv|conda|renv|bin) (\d{1,15})\t([^\n]+)\n/g
const kinds = z.enum(['entry', 'pip', 'uv', 'conda', 'renv', 'bin'])

/** What takes the space of a home directory. */
export const largestResponse = z.object({
  bytes: z
    .number()
    .nullable()
    .describe('Null if the search was cut short, and entries are missing.'),
  items: z
    .array(z.object({ kind: kinds, path: z.string(), bytes: z.number() }))
    .describe('Largest first, with paths from the home. All kinds but `entry` are safe to clear.'),
})

/** Returns the script that measures the home of the account that runs it, for at most this time. */
export function largestScript(seconds = 20): string {
  return withValues(SCRIPT, { GIVEN_SECONDS: String(seconds) })
}

/** Parses the output of `largestScript`. The total is the last result of `du`, so a search that was cut short lacks it. */
export function parseLargest(printed: string): z.output<typeof largestResponse> {
  const all = [...printed.matchAll(SIZE)].map(([, kind, kib, path = '']) => {
    return { kind: kinds.parse(kind), path, bytes: Number(kib) * 1024 }
  })
  const items = all
    .filter(({ path }) => path !== '.' && path !== 'total')
    .map((item) => ({ ...item, path: posix.normalize(item.path) }))
    .toSorted((a, b) => b.bytes - a.bytes)
  return { bytes: all.find(({ path }) => path === 'total')?.bytes ?? null, items }
}
