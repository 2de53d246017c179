import { Alert, Anchor } from '@mantine/core'
import { IconAlertTriangle, IconInfoCircle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { useLocation } from 'wouter'
import { formatExactly } from '../format/format-moment.ts'
import { useNow } from '../live/use-now.ts'
import styles from '../notices/notices.module.css'
import { useSchedules } from './use-schedules.ts'

const SOON_MS = 3 * 86_400_000

/**
 * Says when the user's schedules stop without a new sign-in: always beside the schedules, so that users can plan an
 * absence, and on all pages in the last three days. A user in doubt always sees it, also without schedules.
 */
export function AccessEndWarning({
  endsAt,
  isDoubted,
}: {
  endsAt: string
  isDoubted: boolean
}): ReactNode {
  const [path] = useLocation()
  const isSoon = Date.parse(endsAt) - useNow(60_000) < SOON_MS
  if (isDoubted) {
    const what = 'Your identity provider could not confirm you. Your access and your schedules stop'
    return <Warning what={what} endsAt={endsAt} next={path} isSoon />
  }
  return (isSoon || path === '/schedules') && <OfSchedules endsAt={endsAt} isSoon={isSoon} />
}

function OfSchedules(end: { endsAt: string; isSoon: boolean }): ReactNode {
  if (useSchedules().data?.some(({ enabled }) => enabled) !== true) return null
  return <Warning what="Your schedules and API tokens stop" next="/schedules" {...end} />
}

function Warning(props: {
  what: string
  endsAt: string
  next: string
  isSoon: boolean
}): ReactNode {
  const { what, endsAt, next, isSoon } = props
  const Picture = isSoon ? IconAlertTriangle : IconInfoCircle
  return (
    <section aria-label="End of your access" className={styles['notices']}>
      <Alert
        className={styles['notice'] ?? ''}
        color={isSoon ? 'var(--atelier-warn)' : 'var(--atelier-busy)'}
        icon={<Picture aria-hidden />}
        role="note"
      >
        {what} at {formatExactly(endsAt)}, unless you{' '}
        <Anchor href={`/sign-in?next=${encodeURIComponent(next)}`} inherit underline="always">
          sign in again
        </Anchor>{' '}
        before.
      </Alert>
    </section>
  )
}
