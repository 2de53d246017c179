import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { programTitle } from '../../environments/used-programs.ts'
import { keptActive } from '../../sessions/idle/busy-cause.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { SessionView } from '../api/session-view.ts'
import { formatBytesOf, formatPercentOf } from '../../system/formats/format-usage.ts'
import { OwnGpus } from '../gpus/own-gpus.tsx'
import { IdeIcon } from '../ides/ide-icon.tsx'
import { ideTitle, labelOf } from '../ides/ide-title.ts'
import { useHome } from '../api/queries.ts'
import { shortPath } from '../files/home-paths.ts'
import { PathNote } from '../list/path-note.tsx'
import { Ago } from '../shell/ago.tsx'
import { FigureCell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { FinePrint } from '../shell/texts.ts'
import { UsageBar } from '../shell/usage-bar.tsx'
import { KeptActiveNote } from './kept-active.tsx'
import { nodeNotice } from './node-notice.ts'
import { RowCheckbox } from '../list/row-checkbox.tsx'
import { SessionActions } from './session-actions.tsx'
import { SessionName } from './session-name.tsx'
import styles from '../list/rows.module.css'
import { clusterWords, waitWords } from '../resources/outlook-words.ts'
import { SessionMaintenance } from '../resources/maintenance-note.tsx'
import { TimeLimit } from '../resources/time-limit.tsx'
import { StopCountdown } from './stop-countdown.tsx'
import { StateSign } from './state-sign.tsx'

/** A session as a row, or as a card on a narrow screen. `now` is the server's time in ms. */
export function SessionRow({
  session,
  now,
  withNode,
  selected = false,
  onSelect,
}: {
  session: SessionView
  now: number
  /** True to show its node. */
  withNode: boolean
  selected?: boolean | undefined
  onSelect?: ((id: string, range: boolean) => void) | undefined
}): ReactNode {
  const { cpuPercent, memoryBytes, limits } = session
  const hasNodeGpus =
    session.cluster == null && session.options?.gpus != null && !isFinal(session.state)
  const about = [
    ...(session.name === null ? [] : [ideTitle(session)]),
    ...(session.options?.image ? [`image ${session.options.image}`] : []),
    // In another cluster, the node only manages the session.
    ...(session.cluster == null
      ? []
      : [clusterWords(session), ...(session.host ? [session.host] : [])]),
    ...(withNode && session.cluster == null ? [session.node] : []),
  ]
  return (
    <tr
      role="row"
      className={`${card['row']} ${styles['row']}`}
      aria-label={labelOf(session)}
      data-selected={selected}
    >
      {onSelect !== undefined && (
        <td role="cell" className={styles['select']}>
          <RowCheckbox
            id={session.id}
            label={labelOf(session)}
            selected={selected}
            onSelect={onSelect}
          />
        </td>
      )}
      <td role="cell" className={styles['what']}>
        <div className={styles['whatInner']}>
          <IdeIcon ide={session.ide} />
          <div className={styles['whatText']}>
            <SessionName session={session} />
            <SessionFolder folder={session.folder} />
            {about.length > 0 && <FinePrint>{about.join(' · ')}</FinePrint>}
            <SessionPrograms session={session} />
            {hasNodeGpus && <OwnGpus id={session.id} />}
          </div>
        </div>
      </td>
      <td role="cell" className={styles['state']}>
        <StateSign state={session.suspended ? 'Suspended' : session.state} />
        <Reason session={session} now={now} />
        <KeptActiveNote cause={keptActiveOf(session)} now={now} />
        <TimeLimit work={session} now={now} />
        <SessionMaintenance session={session} now={now} />
        <StopCountdown session={session} now={now} />
      </td>
      <FigureCell label="Started">
        <Ago time={session.startedAt} now={now} />
      </FigureCell>
      <FigureCell label="Last used">
        <Ago time={session.lastUsedAt} now={now} />
      </FigureCell>
      <FigureCell label="CPU">
        {cpuPercent === null ? (
          <Unknown />
        ) : (
          <UsageBar used={cpuPercent} limit={limits.cpus === null ? null : 100 * limits.cpus}>
            {formatPercentOf(cpuPercent, limits.cpus)}
          </UsageBar>
        )}
      </FigureCell>
      <FigureCell label="Memory">
        {memoryBytes === null ? (
          <Unknown />
        ) : (
          <UsageBar used={memoryBytes} limit={limits.memoryBytes}>
            {formatBytesOf(memoryBytes, limits.memoryBytes)}
          </UsageBar>
        )}
      </FigureCell>
      <td role="cell" className={card['actions']}>
        <SessionActions session={session} />
      </td>
    </tr>
  )
}

/** The time of the last use arrives without a new version of the session. */
function keptActiveOf({ state, keptActive: activeCause, lastUsedAt }: SessionView) {
  return keptActive({ state, activeCause, lastUsedAt: new Date(lastUsedAt) })
}

function Reason({ session, now }: { session: SessionView; now: number }): ReactNode {
  const notice = nodeNotice(session, now)
  if (notice !== null) {
    return (
      <Text size="xs" mt={4}>
        {notice}
      </Text>
    )
  }
  const reason = waitWords(session, now) ?? session.reason
  return reason === null ? null : (
    <FinePrint mt={4} lineClamp={3} title={reason}>
      {reason}
    </FinePrint>
  )
}

function SessionFolder({ folder }: { folder: string | null }): ReactNode {
  const home = useHome()
  if (folder === null) return null
  return (
    <Text size="sm" lineClamp={2} title={folder} style={{ overflowWrap: 'anywhere' }}>
      {shortPath(folder, home)}
    </Text>
  )
}

/** The Python and R that a session runs, with their paths on request. RStudio's R comes first. */
function SessionPrograms({ session }: { session: SessionView }): ReactNode {
  const { programs = [], ide } = session
  const ordered = ide === 'rstudio' ? programs.toReversed() : programs
  if (programs.length === 0) return null
  return (
    <details>
      <Text component="summary" size="xs" c="dimmed" className={styles['unfold'] ?? ''}>
        {ordered.map(programTitle).join(', ')}
      </Text>
      {ordered.map((program) => (
        <PathNote key={program.language} title={programTitle(program)} path={program.path} />
      ))}
    </details>
  )
}
