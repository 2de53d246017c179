import { Skeleton, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { NodeSessionJson } from '../../api/nodes/node-json.ts'
import { isFinal } from '../../placement/session-state.ts'
import { StopWorkDialog } from '../admin/stop-work-dialog.tsx'
import { KEYS } from '../api/session-cache.ts'
import { formatPercent } from '../../system/formats/format-usage.ts'
import { isComputing } from '../home/bulk-action.ts'
import { StateSign } from '../home/state-sign.tsx'
import { ideTitle } from '../ides/ide-title.ts'
import { Ago } from '../shell/ago.tsx'
import { TinyButton } from '../shell/buttons.tsx'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Hint } from '../shell/texts.ts'
import styles from './nodes.module.css'
import { useNodeSessions } from './use-nodes.ts'
import { CardTable } from '../shell/card-table.tsx'
import { UserName } from '../users/user-name.tsx'

export function NodeSessions({ name, now }: { name: string; now: number }): ReactNode {
  const { data, error, refetch } = useNodeSessions(name)
  const sessions = data?.filter(({ state }) => !isFinal(state))
  if (sessions === undefined) {
    return error === null ? (
      <Skeleton height={48} radius="md" aria-hidden />
    ) : (
      <LoadProblem title="The sessions could not be loaded" error={error} onRetry={refetch} />
    )
  }
  if (sessions.length === 0) {
    return <Hint>No sessions.</Hint>
  }
  return <SessionsTable name={name} sessions={sessions} now={now} />
}

function SessionsTable({
  name,
  sessions,
  now,
}: {
  name: string
  sessions: readonly NodeSessionJson[]
  now: number
}): ReactNode {
  return (
    <CardTable
      label={`Sessions of ${name}`}
      columns={['User', 'Session', 'IDE', 'State', 'Started', 'Actions']}
      className={styles['sessions']}
    >
      {sessions.map((session) => (
        <SessionRow key={session.id} node={name} session={session} now={now} />
      ))}
    </CardTable>
  )
}

function SessionRow({
  node,
  session,
  now,
}: {
  node: string
  session: NodeSessionJson
  now: number
}): ReactNode {
  const [asking, setAsking] = useState(false)
  const { user, name: called, ide, state, createdAt, cpuPercent } = session
  return (
    <tr role="row" className={`${card['row']} ${styles['session']}`}>
      <Cell label="User">
        <UserName name={user} />
      </Cell>
      <Cell label="Session">{called ?? <Hint component="span">unnamed</Hint>}</Cell>
      <Cell label="IDE">{ideTitle({ ide })}</Cell>
      <Cell label="State">
        <StateSign state={state} />
        {isComputing(session) && <Text size="xs">{formatPercent(cpuPercent ?? 0)} CPU</Text>}
      </Cell>
      <Cell label="Started">
        <Ago time={createdAt} now={now} />
      </Cell>
      <Cell label="Actions">
        <TinyButton
          onClick={() => setAsking(true)}
          aria-label={`Stop the session ${called ?? ideTitle({ ide })} of ${user}`}
        >
          Stop…
        </TinyButton>
        <StopWorkDialog
          listKey={KEYS.nodeSessions(node)}
          work={{ ...session, kind: 'session', what: ide }}
          opened={asking}
          onClose={() => setAsking(false)}
        />
      </Cell>
    </tr>
  )
}
