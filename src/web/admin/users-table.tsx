import { Button, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { formatBytes, formatPercent } from '../format/format-usage.ts'
import { FirstRows } from '../list/first-rows.tsx'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import styles from './admin.module.css'
import { CardTable } from '../shell/card-table.tsx'

const COLUMNS = ['User', 'Sessions', 'Jobs', 'Waiting', 'CPU', 'Memory', 'Details'] as const

/** The users with their sessions, jobs and usage, highest usage first. */
export function UsersTable({ users }: { users: DashboardJson['users'] }): ReactNode {
  if (users.length === 0) {
    return (
      <Text c="dimmed" className={styles['empty'] ?? ''}>
        No user has sessions or jobs.
      </Text>
    )
  }
  return (
    <FirstRows items={users} first={10} noun="users">
      {(shown) => <Rows users={shown} />}
    </FirstRows>
  )
}

function Rows({ users }: { users: DashboardJson['users'] }): ReactNode {
  return (
    <CardTable label="Users" columns={COLUMNS}>
      {users.map((each) => (
        <tr role="row" key={each.user} className={card['row']}>
          <td role="cell" className={card['wide']}>
            <Text component="span" fw={600}>
              {each.user}
            </Text>
          </td>
          <Cell label="Sessions" className={styles['number']}>
            {each.sessions}
          </Cell>
          <Cell label="Jobs" className={styles['number']}>
            {each.jobs}
          </Cell>
          <Cell label="Waiting" className={styles['number']}>
            {each.waiting}
          </Cell>
          <Cell label="CPU" className={styles['number']}>
            {formatPercent(each.cpuPercent)}
          </Cell>
          <Cell label="Memory" className={styles['number']}>
            {formatBytes(each.memoryBytes)}
          </Cell>
          <Cell label="Details">
            <span className={styles['links']}>
              <LinkButton
                href={`/admin?user=${encodeURIComponent(each.user)}`}
                label={`Running sessions and jobs of ${each.user}`}
              >
                Running
              </LinkButton>
              <LinkButton
                href={`/admin/history?user=${encodeURIComponent(each.user)}`}
                label={`History of ${each.user}`}
              >
                History
              </LinkButton>
            </span>
          </Cell>
        </tr>
      ))}
    </CardTable>
  )
}

function LinkButton({
  href,
  label,
  children,
}: {
  href: string
  label: string
  children: string
}): ReactNode {
  return (
    <Button component={Link} href={href} size="compact-sm" variant="default" aria-label={label}>
      {children}
    </Button>
  )
}
