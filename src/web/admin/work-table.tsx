import type { ReactNode } from 'react'
import type { RunningJson } from '../../api/admin/dashboard-json.ts'
import { JOB_STATES } from '../../jobs/workbench-job.ts'
import { SESSION_STATES } from '../../placement/session-state.ts'
import { formatBytes, formatPercent } from '../../system/formats/format-usage.ts'
import { KeptActiveNote } from '../home/kept-active.tsx'
import { StateSign } from '../home/state-sign.tsx'
import { JobSign } from '../jobs/job-sign.tsx'
import { Ago } from '../shell/ago.tsx'
import { Cell, FigureCell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { FinePrint, RowName } from '../shell/texts.ts'
import styles from './admin.module.css'
import { StopWorkButton } from './stop-work-button.tsx'
import { useMay } from './use-may.ts'
import { whatRuns } from './work-words.ts'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

const COLUMNS = ['Name', 'User', 'State', 'Node', 'Started', 'CPU', 'Memory', 'Actions'] as const

/** Sessions and jobs that have not ended, of any user. */
export function WorkTable({
  items,
  now,
}: {
  items: readonly RunningJson[]
  now: number
}): ReactNode {
  const mayStop = useMay()('stop')
  return (
    <CardTable label="Running sessions and jobs" columns={mayStop ? COLUMNS : COLUMNS.slice(0, -1)}>
      {items.map((work) => (
        <WorkRow key={`${work.kind} ${work.id}`} work={work} now={now} />
      ))}
    </CardTable>
  )
}

function WorkRow({ work, now }: { work: RunningJson; now: number }): ReactNode {
  const mayStop = useMay()('stop')
  const { kind, name, user, node, createdAt, startedAt, cpuPercent, memoryBytes } = work
  return (
    <tr role="row" className={card['row']}>
      <td role="cell" className={`${card['wide']} ${styles['what']}`}>
        <RowName>{name ?? whatRuns(work)}</RowName>
        <FinePrint>
          {kind === 'session' ? 'Session' : 'Job'}
          {name === null ? '' : `, ${whatRuns(work)}`}
        </FinePrint>
      </td>
      <Cell label="User">
        <UserName name={user} />
      </Cell>
      <Cell label="State">
        <WorkSign work={work} />
        <KeptActiveNote cause={work.keptActive} now={now} />
      </Cell>
      <Cell label="Node" className={styles['node']}>
        {node}
      </Cell>
      <Cell label="Started" className={styles['number']}>
        <Ago time={startedAt ?? createdAt} now={now} />
      </Cell>
      <FigureCell label="CPU">
        {cpuPercent === null ? <Unknown /> : formatPercent(cpuPercent)}
      </FigureCell>
      <FigureCell label="Memory">
        {memoryBytes === null ? <Unknown /> : formatBytes(memoryBytes)}
      </FigureCell>
      {mayStop && (
        <Cell label="Actions">
          <StopWorkButton listKey={['dashboard']} work={work} />
        </Cell>
      )}
    </tr>
  )
}

function WorkSign({ work: { kind, state } }: { work: RunningJson }): ReactNode {
  const ofSession = SESSION_STATES.find((each) => each === state)
  if (kind === 'session' && ofSession !== undefined) return <StateSign state={ofSession} />
  const ofJob = JOB_STATES.find((each) => each === state)
  return ofJob === undefined ? (
    state
  ) : (
    <JobSign job={{ state: ofJob, desired: 'running', exitCode: null }} />
  )
}
