import { Progress } from '@mantine/core'
import type { ReactNode } from 'react'
import type { SweepJson } from '../../../api/jobs/sweep-json.ts'
import { progressWords } from '../../../jobs/groups/sweep-words.ts'
import { FinePrint } from '../../shell/texts.ts'

const COLORS = {
  succeeded: 'teal',
  failed: 'red',
  stopped: 'gray',
  lost: 'orange',
  running: 'blue',
} as const

/** The progress of a sweep as a bar, and in words. */
export function SweepProgress({ sweep }: { sweep: Pick<SweepJson, 'size' | 'counts'> }): ReactNode {
  return (
    <div>
      <Progress.Root mt={6} aria-hidden>
        {Object.entries(COLORS).map(([state, color]) => (
          <Progress.Section
            key={state}
            color={color}
            value={(100 * sweep.counts[state as keyof typeof COLORS]) / sweep.size}
          />
        ))}
      </Progress.Root>
      <FinePrint mt={4}>{progressWords(sweep)}</FinePrint>
    </div>
  )
}
