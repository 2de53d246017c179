import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import type { AuditEntry } from '../../audit/audit-entry.ts'
import { AUDIT_ACTIONS } from '../../audit/audit-event.ts'
import { displayName } from '../../auth/users/operator.ts'
import { visibleText } from '../../log/visible-text.ts'
import { formatExactly } from '../format/format-moment.ts'
import { Cell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { FinePrint } from '../shell/texts.ts'
import styles from './audit.module.css'
import { detailWords } from './detail-words.ts'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

const COLUMNS = ['Action', 'Time', 'User', 'Client', 'Details'] as const
const TITLES = new Map<string, string>(Object.entries(AUDIT_ACTIONS))

/** Entries of the audit log; cards on a narrow screen. */
export function AuditTable({ items }: { items: readonly AuditEntry[] }): ReactNode {
  return (
    <CardTable label="Audit log" columns={COLUMNS} className={styles['table']}>
      {items.map((entry) => (
        <AuditRow key={entry.number} entry={entry} />
      ))}
    </CardTable>
  )
}

function AuditRow({ entry }: { entry: AuditEntry }): ReactNode {
  const { number, at, action, address, node } = entry
  const actor = entry.actor && displayName(entry.actor)
  const person = (entry.user && displayName(entry.user)) ?? actor
  return (
    <tr role="row" className={card['row']}>
      <td role="cell" className={card['wide']}>
        <Text fw={600} fz="inherit">
          {TITLES.get(action) ?? visibleText(action)}
        </Text>
        <Note text={`Entry ${number}`} />
      </td>
      <Cell label="Time" className={styles['time']}>
        <time dateTime={at}>{formatExactly(at)}</time>
      </Cell>
      <Cell label="User">
        {person === null ? <Unknown /> : <UserName name={visibleText(person)} />}
        {actor !== null && actor !== person && <Note text={`by ${actor}`} />}
      </Cell>
      <Cell label="Client">
        {address === null ? <Unknown /> : visibleText(address)}
        {node !== null && <Note text={`at ${node}`} />}
      </Cell>
      <td role="cell" className={card['wide']}>
        <ul className={styles['details']}>
          {detailWords(entry).map(([label, text]) => (
            <li key={label}>
              <Text component="span" c="dimmed" inherit>
                {label}:
              </Text>{' '}
              <bdi>{text}</bdi>
            </li>
          ))}
        </ul>
      </td>
    </tr>
  )
}

function Note({ text }: { text: string }): ReactNode {
  return <FinePrint>{visibleText(text)}</FinePrint>
}
