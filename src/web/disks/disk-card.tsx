import { Alert, Anchor, Group } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { z } from 'zod'
import type { disksResponse } from '../../api/disks/disk-overview.ts'
import styles from '../admin/admin.module.css'
import { Card } from '../admin/capacity-section.tsx'
import { useChange, useRead } from '../api/use-read.ts'
import { formatBytesOf } from '../../system/formats/format-usage.ts'
import { counted } from '../list/bulk.ts'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { Hint } from '../shell/texts.ts'
import { UserName } from '../users/user-name.tsx'

type Disks = z.output<typeof disksResponse>

const REFRESH_MS = 60_000
const WHILE_MEASURING_MS = 2000
const MAX_NAMED = 10

function useDisks(): Disks | undefined {
  return useRead<Disks>(['disks'], '/dashboard/disks', {
    refetchInterval: ({ state }) =>
      state.data?.measurement?.pending ? WHILE_MEASURING_MS : REFRESH_MS,
  }).data
}

/** Warns on the dashboard if the disk of the homes is nearly full. */
export function HomesWarning(): ReactNode {
  const { warning, users = [], measurement } = useDisks() ?? {}
  if (!warning) return null
  // Earlier figures may name the wrong user.
  const largest = measurement?.pending ? undefined : users[0]
  return (
    <Alert mb="md" radius="lg" color="var(--atelier-warn)" role="status" title={warning.text}>
      {largest?.bytes && (
        <Anchor
          component={Link}
          href={`/admin?user=${encodeURIComponent(largest.user)}`}
          inherit
          c="inherit"
          underline="always"
        >
          <UserName name={largest.user} />
        </Anchor>
      )}
      {largest?.bytes && ` has ${formatBytesOf(largest.bytes.used, null)}. `}
      Users who are signed in can delete files on the page Files, also on a full disk.
    </Alert>
  )
}

/** The tiles of the dashboard with the fullest file systems of homes, and with the largest users. */
export function DiskCards(): ReactNode {
  const disks = useDisks()
  const now = useNow(REFRESH_MS)
  if (disks === undefined) return null
  const { fileSystems, users, measurement } = disks
  const row = (key: string, name: ReactNode, readAt: string, size: string) => (
    <li key={key}>
      <span>
        {name}, <Ago time={readAt} now={now} />
      </span>
      <span className={styles['number']}>{size}</span>
    </li>
  )
  return (
    <div className={styles['capacity']}>
      {fileSystems.length > 0 && (
        <Card title="Fullest file systems">
          <ol className={styles['shares']}>
            {fileSystems.map(({ fileSystem: { name, used, free }, readAt }) =>
              row(name, name, readAt, formatBytesOf(used, used + free)),
            )}
          </ol>
        </Card>
      )}
      {(users.length > 0 || measurement) && (
        <Card title="Most disk space">
          <ol className={styles['shares']}>
            {users.map(
              ({ user, bytes, readAt }) =>
                bytes &&
                row(user, <UserName name={user} />, readAt, formatBytesOf(bytes.used, bytes.limit)),
            )}
          </ol>
          {measurement && <Measurement {...measurement} />}
        </Card>
      )}
    </div>
  )
}

function Measurement({ pending, failed }: NonNullable<Disks['measurement']>): ReactNode {
  const measure = useChange<unknown, void>(['disks'], (api) =>
    api
      .request('POST', '/dashboard/disks/measure')
      .catch((problem: Error) => showProblem('The homes could not be measured', problem)),
  )
  const more = failed.length > MAX_NAMED ? ` and ${failed.length - MAX_NAMED} more` : ''
  return (
    <Group mt="xs" gap="sm">
      <SmallButton
        loading={measure.isPending}
        disabled={pending > 0}
        onClick={() => measure.mutate()}
      >
        Measure homes
      </SmallButton>
      <Hint role="status">
        {pending > 0 && `Measuring, with ${counted('home', pending)} left… `}
        {failed.length > 0 &&
          `Missing, too slow or unreadable: ${failed.slice(0, MAX_NAMED).join(', ')}${more}.`}
      </Hint>
    </Group>
  )
}
