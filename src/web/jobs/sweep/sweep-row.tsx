import { Anchor } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { SweepJson } from '../../../api/jobs/sweep-json.ts'
import { sweepOutcome } from '../../../jobs/groups/sweep-words.ts'
import type { JobView } from '../../api/job-view.ts'
import { StateSign } from '../../home/state-sign.tsx'
import rows from '../../list/rows.module.css'
import { Ago } from '../../shell/ago.tsx'
import { Cell, FigureCell } from '../../shell/card-cell.tsx'
import card from '../../shell/card-table.module.css'
import { KindIcon } from '../kind-icon.tsx'
import { WhatNote } from '../what-note.tsx'
import { SweepButtons } from './sweep-buttons.tsx'
import { SweepProgress } from './sweep-progress.tsx'

/** A whole sweep as a row in the list of jobs, for which `job` stands. `now` is the server's time in ms. */
export function SweepRow({
  job,
  sweep,
  now,
  withUser,
  hasSelection,
}: {
  job: JobView
  sweep: Pick<SweepJson, 'id' | 'size' | 'counts'>
  now: number
  withUser: boolean
  /** True if the other rows have a checkbox. */
  hasSelection: boolean
}): ReactNode {
  return (
    <tr role="row" className={`${card['row']} ${rows['row']}`} aria-label={job.name}>
      {hasSelection && <td role="cell" className={rows['select']} />}
      <td role="cell" className={rows['what']}>
        <div className={rows['whatInner']}>
          <KindIcon kind={job.kind} />
          <div className={rows['whatText']}>
            <Anchor
              component={Link}
              href={`/sweeps/${sweep.id}`}
              fw={600}
              c="inherit"
              lineClamp={2}
            >
              {job.name}
            </Anchor>
            <WhatNote job={job} owner={withUser ? job.user : undefined} />
          </div>
        </div>
      </td>
      <td role="cell" className={`${rows['state']} ${rows['reported']}`}>
        <StateSign state={sweepOutcome(sweep)} />
        <SweepProgress sweep={sweep} />
      </td>
      <Cell className={rows['place']} label="Where">
        {job.cluster}
      </Cell>
      <FigureCell label="Submitted">
        <Ago time={job.createdAt} now={now} />
      </FigureCell>
      <td role="cell" colSpan={3} />
      <td role="cell" className={card['actions']}>
        <SweepButtons sweep={{ ...sweep, user: job.user, name: job.name }} compact />
      </td>
    </tr>
  )
}
