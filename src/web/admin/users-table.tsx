import { Title } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { formatBytes, formatPercent } from '../../system/formats/format-usage.ts'
import { FirstRows } from '../list/first-rows.tsx'
import { sortedBy } from '../list/sort.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { Cell, FigureCell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { EmptyNote, Hint, RowName } from '../shell/texts.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import styles from './admin.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

const COLUMNS = ['User', 'Sessions', 'Jobs', 'Waiting', 'CPU', 'Memory', 'Details'] as const
const ORDERS = [
  { value: 'cpuPercent', label: 'Most CPU first' },
  { value: 'memoryBytes', label: 'Most memory first' },
] as const

type Users = Readonly<DashboardJson['users']>

/** The users with their sessions, jobs and usage, highest usage first. `total` also counts those that the server has left out. */
export function UsersSection({ users, total }: { users: Users; total: number }): ReactNode {
  const [order, setOrder] = useState<(typeof ORDERS)[number]['value']>('cpuPercent')
  return (
    <section aria-labelledby="users" className={styles['section']}>
      <div className={styles['sectionHead']}>
        <Title order={2} size="h3" id="users">
          Users
        </Title>
        <ValueSelect
          aria-label="Order of the users"
          data={ORDERS}
          value={order}
          onChange={setOrder}
        />
      </div>
      {users.length === 0 ? (
        <EmptyNote>No user has sessions or jobs.</EmptyNote>
      ) : (
        <FirstRows items={sortedBy(users, (user) => user[order], true)} first={10} noun="users">
          {(shown) => <Rows users={shown} />}
        </FirstRows>
      )}
      {total > users.length && (
        <Hint mt="xs">
          Of {total} users, the list has the {users.length} who use the most CPU.
        </Hint>
      )}
    </section>
  )
}

function Rows({ users }: { users: Users }): ReactNode {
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
