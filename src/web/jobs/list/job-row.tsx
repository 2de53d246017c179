import { Anchor } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { JobView } from '../../api/job-view.ts'
import { formatElapsed } from '../../../system/formats/format-duration.ts'
import { formatPeak, formatBytesOf, formatPercentOf } from '../../../system/formats/format-usage.ts'
import { FinePrint } from '../../shell/texts.ts'
import { JobSign } from '../job-sign.tsx'
import { ShortWarnings } from '../job-warnings.tsx'
import { describeLocation, describeJobState } from '../job-words.ts'
import { KindIcon } from '../kind-icon.tsx'
import { RanFor } from '../ran-for.tsx'
import { WhatNote } from '../what-note.tsx'
import { RowCheckbox } from '../../list/row-checkbox.tsx'
import rows from '../../list/rows.module.css'
import { MaintenanceNote } from '../../resources/maintenance-note.tsx'
import { TimeLimit } from '../../resources/time-limit.tsx'
import { Ago } from '../../shell/ago.tsx'
import { Cell, FigureCell, Unknown } from '../../shell/card-cell.tsx'
import card from '../../shell/card-table.module.css'
import { UsageBar } from '../../shell/usage-bar.tsx'
import { JobActions } from './job-actions.tsx'

/** A job as a row, or as a card on a narrow screen. `now` is the server's time in ms. */
export function JobRow({
  job,
  now,
  withUser,
  selected = false,
  onSelect,
}: {
  job: JobView
  now: number
  /** True to show its owner. */
  withUser: boolean
  selected?: boolean | undefined
  onSelect?: ((id: string, range: boolean) => void) | undefined
}): ReactNode {
  const reason = describeJobState(job, now)
  return (
    <tr
      role="row"
      className={`${card['row']} ${rows['row']}`}
      aria-label={job.name}
      data-selected={selected}
    >
      {onSelect !== undefined && (
        <td role="cell" className={rows['select']}>
          <RowCheckbox id={job.id} label={job.name} selected={selected} onSelect={onSelect} />
        </td>
      )}
      <td role="cell" className={rows['what']}>
        <div className={rows['whatInner']}>
          <KindIcon kind={job.kind} />
          <div className={rows['whatText']}>
            <Anchor component={Link} href={`/jobs/${job.id}`} fw={600} c="inherit" lineClamp={2}>
              {job.name}
            </Anchor>
            <WhatNote job={job} owner={withUser ? job.user : undefined} />
          </div>
        </div>
      </td>
      <td role="cell" className={`${rows['state']} ${rows['reported']}`}>
        <JobSign job={job} />
        {reason !== null && (
          <FinePrint mt={4} lineClamp={4} title={reason}>
            {reason}
          </FinePrint>
        )}
        <ShortWarnings warnings={job.warnings} />
        <TimeLimit work={job} now={now} />
        <MaintenanceNote work={job} now={now} />
      </td>
      <Cell className={rows['place']} label="Where">
        {describeLocation(job)}
      </Cell>
      <FigureCell label="Submitted">
        <Ago time={job.createdAt} now={now} />
      </FigureCell>
      <FigureCell label="Ran for">
        <RanFor job={job} />
      </FigureCell>
      <FigureCell label="CPU">
        <Cpu job={job} />
      </FigureCell>
      <FigureCell label="Memory">
        <Memory job={job} />
      </FigureCell>
      <td role="cell" className={card['actions']}>
        <JobActions job={job} />
      </td>
    </tr>
  )
}

function Cpu({ job: { cpuSeconds, cpuPercent, limits } }: { job: JobView }): ReactNode {
  if (cpuSeconds !== null) return <span title="Total">{formatElapsed(cpuSeconds * 1000)}</span>
  if (cpuPercent === null) return <Unknown />
  const cpus = limits?.cpus ?? null
  return (
    <UsageBar used={cpuPercent} limit={cpus === null ? null : 100 * cpus}>
      {formatPercentOf(cpuPercent, cpus)}
    </UsageBar>
  )
}

function Memory({ job }: { job: JobView }): ReactNode {
  const { peakMemoryBytes, isPeakExact, memoryBytes, limits } = job
  if (peakMemoryBytes !== null) {
    return <span title="Peak">{formatPeak(peakMemoryBytes, isPeakExact)}</span>
  }
  if (memoryBytes === null) return <Unknown />
  const most = limits?.memoryBytes ?? null
  return (
    <UsageBar used={memoryBytes} limit={most}>
      {formatBytesOf(memoryBytes, most)}
    </UsageBar>
  )
}
