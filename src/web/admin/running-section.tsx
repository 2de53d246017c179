import { Badge, Skeleton, Title } from '@mantine/core'
import { IconX } from '@tabler/icons-react'
import { useEffect, useRef, useState, type ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import type { RunningJson } from '../../api/admin/dashboard-json.ts'
import type { WorkKind } from '../../database/history/history-entry.ts'
import type { WorkSort } from '../../database/history/running-work.ts'
import { FirstRows } from '../list/first-rows.tsx'
import { useNow } from '../live/use-now.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { ValueSelect } from '../shell/value-select.tsx'
import { EmptyNote, Hint } from '../shell/texts.ts'
import styles from './admin.module.css'
import { useWork } from './use-dashboard.ts'
import { WorkTable } from './work-table.tsx'
import { KIND_OPTIONS } from './work-words.ts'

const ORDERS = [
  { value: '-createdAt', label: 'Newest first' },
  { value: '-cpuPercent', label: 'Most CPU first' },
  { value: '-memoryBytes', label: 'Most memory first' },
] as const

/** The sessions and jobs that have not ended, of all users or of the one in the address. */
export function RunningSection(): ReactNode {
  const user = new URLSearchParams(useSearch()).get('user')
  const [kind, setKind] = useState<WorkKind | null>(null)
  const [sort, setSort] = useState<WorkSort>('-createdAt')
  const { data, error, refetch } = useWork(user, sort)
  const now = useNow(10_000)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    // A user was chosen in the table of users.
    if (user !== null) heading.current?.focus()
  }, [user])
  const items = data?.items.filter((work) => kind === null || work.kind === kind)
  return (
    <section aria-labelledby="running" className={styles['section']}>
      <div className={styles['sectionHead']}>
        <Title order={2} size="h3" id="running" ref={heading} tabIndex={-1}>
          Running now
        </Title>
        <div className={styles['filters']}>
          {user !== null && (
            <Badge variant="outline" size="lg" tt="none" c="var(--mantine-color-text)" color="gray">
              only {user}
            </Badge>
          )}
          {user !== null && (
            <TinyButton
              component={Link}
              href="/admin"
              leftSection={<IconX size={14} aria-hidden />}
            >
              Show all users
            </TinyButton>
          )}
          <ValueSelect aria-label="Kind" data={KIND_OPTIONS} value={kind} onChange={setKind} />
          <ValueSelect
            aria-label="Order of the sessions and jobs"
            data={ORDERS}
            value={sort}
            onChange={setSort}
          />
        </div>
      </div>
      <LoadProblem
        title="The sessions and jobs could not be loaded"
        error={error}
        onRetry={refetch}
      />
      {items === undefined && error === null && <Skeleton height={120} radius="md" aria-hidden />}
      {items !== undefined && <Items items={items} more={data?.more === true} now={now} />}
    </section>
  )
}

function Items({
  items,
  more,
  now,
}: {
  items: readonly RunningJson[]
  more: boolean
  now: number
}): ReactNode {
  if (items.length === 0) {
    return <EmptyNote>Nothing is running.</EmptyNote>
  }
  return (
    <>
      <FirstRows items={items} first={8} noun="sessions and jobs">
        {(shown) => <WorkTable items={shown} now={now} />}
      </FirstRows>
      {more && <Hint mt="xs">There are more. Choose a user to see all of theirs.</Hint>}
    </>
  )
}
