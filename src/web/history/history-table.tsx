import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { HistoryJson } from '../../api/admin/history-json.ts'
import { formatExactly, formatMoment } from '../format/format-moment.ts'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { formatPeak } from '../../system/formats/format-usage.ts'
import { StateSign } from '../home/state-sign.tsx'
import { ideTitle } from '../ides/ide-title.ts'
import { KIND_LOOKS } from '../jobs/job-kinds.ts'
import { Cell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { FinePrint, RowName } from '../shell/texts.ts'
import styles from './history.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

const OWN_COLUMNS = [
  'Name',
  'Ended',
  'State',
  'Ran for',
  'CPU time',
  'Peak memory',
  'Node',
] as const
const ALL_COLUMNS = ['Name', 'User', ...OWN_COLUMNS.slice(1)] as const

/** Sessions and jobs that have ended; cards on a narrow screen. */
export function HistoryTable({
  items,
  everybody,
  now,
}: {
  items: readonly HistoryJson[]
  everybody: boolean
  now: number
}): ReactNode {
  return (
    <CardTable label="Ended sessions and jobs" columns={everybody ? ALL_COLUMNS : OWN_COLUMNS}>
      {items.map((entry) => (
        <HistoryRow
          key={`${entry.kind} ${entry.run}`}
          entry={entry}
          everybody={everybody}
          now={now}
        />
      ))}
    </CardTable>
  )
}

function HistoryRow({
  entry,
  everybody,
  now,
}: {
  entry: HistoryJson
  everybody: boolean
  now: number
}): ReactNode {
  const { user, node, state, reason, endedAt, startedAt, seconds } = entry
  const { cpuSeconds, peakMemoryBytes } = entry
  return (
    <tr role="row" className={card['row']}>
      <td role="cell" className={`${card['wide']} ${styles['what']}`}>
        <What entry={entry} isOwn={!everybody} />
      </td>
      {everybody && (
        <Cell label="User">
          <UserName name={user} />
        </Cell>
      )}
      <Cell label="Ended" className={styles['number']}>
        <time dateTime={endedAt} title={formatExactly(endedAt)}>
          {formatMoment(Date.parse(endedAt), now)}
        </time>
      </Cell>
      <Cell label="State" className={styles['how']}>
        <StateSign state={state} />
        {reason !== null && (
          <Text size="xs" mt={2} lineClamp={2} title={reason}>
            {reason}
          </Text>
        )}
      </Cell>
      <Cell label="Ran for" className={styles['number']}>
        {startedAt === null ? 'never ran' : formatElapsed(seconds * 1000)}
      </Cell>
      <Cell label="CPU time" className={styles['number']}>
        {cpuSeconds === null ? <Unknown /> : formatElapsed(cpuSeconds * 1000)}
      </Cell>
      <Cell label="Peak memory" className={styles['number']}>
        {peakMemoryBytes === null ? <Unknown /> : formatPeak(peakMemoryBytes, entry.isPeakExact)}
      </Cell>
      <Cell label="Node" className={styles['node']}>
        {node}
      </Cell>
    </tr>
  )
}

function What({
  entry: { kind, id, name, ide, jobKind, profile },
  isOwn,
}: {
  entry: HistoryJson
  isOwn: boolean
}): ReactNode {
  const what =
    ide !== null ? ideTitle({ ide }) : jobKind === null ? 'Job' : KIND_LOOKS[jobKind].title
  const details = [
    kind === 'session' ? 'Session' : 'Job',
    ...(name === null ? [] : [what]),
    ...(profile === null ? [] : [profile]),
  ]
  return (
    <>
      <RowName>
        {kind === 'job' && isOwn ? (
          <Link href={`/jobs/${id}`}>{name ?? what}</Link>
        ) : (
          (name ?? what)
        )}
      </RowName>
      <FinePrint>{details.join(', ')}</FinePrint>
    </>
  )
}
