import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { formatBytes, formatPercent } from '../../system/formats/format-usage.ts'
import { FirstRows } from '../list/first-rows.tsx'
import { TinyButton } from '../shell/buttons.tsx'
import { Cell, FigureCell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { EmptyNote, RowName } from '../shell/texts.ts'
import styles from './admin.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

const COLUMNS = ['User', 'Sessions', 'Jobs', 'Waiting', 'CPU', 'Memory', 'Details'] as const

/** The users with their sessions, jobs and usage, highest usage first. */
export function UsersTable({ users }: { users: DashboardJson['users'] }): ReactNode {
  if (users.length === 0) {
    return <EmptyNote>No user has sessions or jobs.</EmptyNote>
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
            <RowName>
              <UserName name={each.user} />
            </RowName>
          </td>
          <FigureCell label="Sessions">{each.sessions}</FigureCell>
          <FigureCell label="Jobs">{each.jobs}</FigureCell>
          <FigureCell label="Waiting">{each.waiting}</FigureCell>
          <FigureCell label="CPU">{formatPercent(each.cpuPercent)}</FigureCell>
          <FigureCell label="Memory">{formatBytes(each.memoryBytes)}</FigureCell>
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
    <TinyButton component={Link} href={href} aria-label={label}>
      {children}
    </TinyButton>
  )
}
