import type { ReactNode } from 'react'
import { describeCause, type KeptActive } from '../../sessions/idle/busy-cause.ts'
import { formatMoment } from '../format/format-moment.ts'
import { FinePrint } from '../shell/texts.ts'

/** Says what keeps an unused session active; empty without a cause. `now` is the server's time in ms. */
export function KeptActiveNote({
  cause,
  now,
}: {
  cause: KeptActive | undefined
  now: number
}): ReactNode {
  if (cause === undefined) return null
  return (
    <FinePrint mt={4}>
      Kept active by {describeCause(cause)} since {formatMoment(Date.parse(cause.since), now)}
    </FinePrint>
  )
}
