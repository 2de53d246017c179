import type { ReactNode } from 'react'
import type { z } from 'zod'
import type { largestResponse } from '../../files/disks/largest.ts'
import styles from '../admin/admin.module.css'
import { useRead } from '../api/use-read.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'
import { LoadProblem } from '../shell/load-problem.tsx'

const HOW_TO_CLEAR = {
  pip: 'pip cache purge',
  uv: 'uv cache clean',
  conda: 'conda clean --all',
  renv: 'delete it, then run renv::restore() in your projects',
  bin: 'empty the bin on the page Files',
} as const

/** The largest entries of the home directory, and what is safe to clear. */
export function Largest(): ReactNode {
  const { data, error, refetch } = useRead<z.output<typeof largestResponse>>(
    ['largest'],
    '/files/largest',
    { gcTime: 0 },
  )
  if (error) return <LoadProblem title="The search failed" error={error} onRetry={refetch} />
  if (!data) return <p role="status">Measuring, for up to 20 seconds…</p>
  const rank = ({ kind }: { kind: string }) => Number(kind === 'entry')
  return (
    <>
      <p role="status">
        {data.bytes === null
          ? 'The search was cut short, so folders are missing. To see all, run in a terminal: du -xhd2 ~ | sort -h'
          : `Your home directory has ${formatBytes(data.bytes)}.`}
      </p>
      <ol className={styles['shares']} tabIndex={0} aria-label="Caches and largest entries">
        {data.items
          .toSorted((a, b) => rank(a) - rank(b))
          .map(({ kind, path, bytes }, at) => (
            <li key={at}>
              <span>
                {path} {kind !== 'entry' && <b>is safe to clear: {HOW_TO_CLEAR[kind]}</b>}
              </span>
              <span className={styles['number']}>{formatBytes(bytes)}</span>
            </li>
          ))}
      </ol>
    </>
  )
}
