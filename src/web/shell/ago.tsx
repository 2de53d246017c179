import type { ReactNode } from 'react'
import { formatExactly } from '../format/format-moment.ts'
import { formatAgo } from '../../system/formats/format-duration.ts'

/** The age of a time, with the exact time as its tooltip. `now` is the server's time in ms. */
export function Ago({ time, now }: { time: string; now: number }): ReactNode {
  return (
    <time dateTime={time} title={formatExactly(time)}>
      {formatAgo(now - Date.parse(time))}
    </time>
  )
}
