import type { ReactNode } from 'react'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import { isShown } from '../../notices/notice.ts'
import { formatMoment } from '../format/format-moment.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { showProblem } from '../shell/show-problem.ts'
import { FinePrint } from '../shell/texts.ts'
import styles from './admin.module.css'
import { useDeleteNotice } from './use-all-notices.ts'
import { CardTable } from '../shell/card-table.tsx'

const COLUMNS = ['Notice', 'Severity', 'Shown', 'By', 'Actions'] as const

export function NoticeTable({
  notices,
  now,
}: {
  notices: readonly NoticeJson[]
  now: number
}): ReactNode {
  const remove = useDeleteNotice()
  return (
    <CardTable label="Notices" columns={COLUMNS}>
      {notices.map((notice) => (
        <tr role="row" key={notice.id} className={card['row']}>
          <td role="cell" className={`${card['wide']} ${styles['text']}`}>
            {notice.text}
          </td>
          <Cell label="Severity">{notice.severity}</Cell>
          <Cell label="Shown">
            {shownWords(notice, now)}
            {!notice.dismissible && <FinePrint>cannot be dismissed</FinePrint>}
          </Cell>
          <Cell label="By">{notice.createdBy}</Cell>
          <Cell label="Actions">
            <TinyButton
              loading={remove.isPending && remove.variables.id === notice.id}
              aria-label={`Remove: ${notice.text.slice(0, 60)}`}
              onClick={() =>
                remove.mutate(notice, {
                  onError: (error) => showProblem('The notice could not be removed', error),
                })
              }
            >
              Remove
            </TinyButton>
          </Cell>
        </tr>
      ))}
    </CardTable>
  )
}

function shownWords({ from, until }: NoticeJson, now: number): string {
  const moment = (time: string): string => formatMoment(Date.parse(time), now)
  const endsAt = until === null ? null : new Date(until)
  const end = until === null ? 'until removed' : `until ${moment(until)}`
  if (isShown({ beginsAt: new Date(from), endsAt }, now)) return `now, ${end}`
  return Date.parse(from) > now ? `from ${moment(from)}, ${end}` : `ended ${moment(until ?? from)}`
}
