import { Alert, Anchor } from '@mantine/core'
import { IconAlertTriangle, IconInfoCircle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { useLocation } from 'wouter'
import { formatExactly } from '../format/format-moment.ts'
import { useNow } from '../live/use-now.ts'
import styles from '../notices/notices.module.css'
import { useSchedules } from './use-schedules.ts'

const SOON_MS = 7 * 86_400_000

/**
 * Says when the user's schedules stop without a new sign-in: always beside the schedules, so that users can plan an
 * absence, and on all pages in the last week.
 */
export function AccessEndWarning({ endsAt }: { endsAt: string }): ReactNode {
  const [path] = useLocation()
  const isSoon = Date.parse(endsAt) - useNow(60_000) < SOON_MS
  return (isSoon || path === '/schedules') && <Warning endsAt={endsAt} isSoon={isSoon} />
}

function Warning({ endsAt, isSoon }: { endsAt: string; isSoon: boolean }): ReactNode {
  if (useSchedules().data?.some(({ enabled }) => enabled) !== true) return null
  const Picture = isSoon ? IconAlertTriangle : IconInfoCircle
  return (
    <section aria-label="End of your access" className={styles['notices']}>
      <Alert
        className={styles['notice'] ?? ''}
        color={isSoon ? 'var(--atelier-warn)' : 'var(--atelier-busy)'}
        icon={<Picture aria-hidden />}
        role="note"
      >
        Your schedules and API tokens stop at {formatExactly(endsAt)}, unless you{' '}
        <Anchor href="/sign-in?next=%2Fschedules" inherit underline="always">
          sign in again
        </Anchor>{' '}
        before.
      </Alert>
    </section>
  )
}
