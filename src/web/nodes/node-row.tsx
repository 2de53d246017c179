import { Text } from '@mantine/core'
import {
  IconAlertTriangle,
  IconChevronDown,
  IconChevronRight,
  IconCircleCheck,
  IconCircleOff,
  IconCloudOff,
  IconHourglass,
  IconLogout,
  IconRefresh,
} from '@tabler/icons-react'
import { type ReactNode, useId, useState } from 'react'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import type { ShownState } from '../../nodes/node-summary.ts'
import { formatMs } from '../../system/formats/format-duration.ts'
import { sessionCount } from '../home/bulk-words.ts'
import { counted } from '../list/bulk.ts'
import { Ago } from '../shell/ago.tsx'
import { IconButton } from '../shell/buttons.tsx'
import { Cell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { Sign, type SignLook } from '../shell/sign.tsx'
import { FinePrint, RowName } from '../shell/texts.ts'
import { UsageBar } from '../shell/usage-bar.tsx'
import styles from './nodes.module.css'
import { NodeButtons } from './node-buttons.tsx'
import { NodeSessions } from './node-sessions.tsx'
import { isHere, NODE_WORDS, summarize } from './node-words.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'

const LOOKS: Readonly<Record<ShownState, SignLook>> = {
  ready: { icon: IconCircleCheck, tone: 'good' },
  draining: { icon: IconHourglass, tone: 'warn' },
  retired: { icon: IconLogout, tone: 'quiet' },
  unhealthy: { icon: IconAlertTriangle, tone: 'bad' },
  restarting: { icon: IconRefresh, tone: 'busy' },
  unreachable: { icon: IconCloudOff, tone: 'bad' },
  off: { icon: IconCircleOff, tone: 'quiet' },
}

/** A node as a row that expands to its sessions, or as a card on a narrow screen. `now` is the server's time in ms. */
export function NodeRow({
  node,
  isLast,
  columns,
  now,
}: {
  node: NodeJson
  /** True if no other node accepts new sessions. */
  isLast: boolean
  columns: number
  now: number
}): ReactNode {
  const [opened, setOpened] = useState(false)
  const id = useId()
  const { name, load, roundTripMs } = node
  const here = isHere(node)
  return (
    <>
      <tr
        role="row"
        className={`${card['row']} ${styles['row']}`}
        aria-label={name}
        data-opened={opened}
      >
        <td role="cell" className={`${card['wide']} ${styles['name']}`}>
          <RowName>{name}</RowName>
          {node.self && (
            <FinePrint component="span" className={styles['self']}>
              this node
            </FinePrint>
          )}
        </td>
        <td role="cell" className={`${card['wide']} ${styles['state']}`}>
          <State node={node} now={now} />
        </td>
        <Cell label="Version" className={styles['cell']}>
          <Version version={node.version} />
        </Cell>
        <Cell label="Sessions" className={styles['cell']}>
          <span className={styles['count']}>
            {node.sessions}
            <IconButton
              aria-label={`${sessionCount(node.sessions)} of ${name}`}
              aria-expanded={opened}
              aria-controls={id}
              title={opened ? 'Hide sessions' : 'Show sessions'}
              onClick={() => setOpened(!opened)}
            >
              {opened ? <IconChevronDown size={18} /> : <IconChevronRight size={18} />}
            </IconButton>
          </span>
          {node.jobs > 0 && <FinePrint>and {counted('job', node.jobs)}</FinePrint>}
        </Cell>
        <Cell label="Load" className={styles['cell']}>
          {here && load !== null ? (
            <span title="Load average per processor, last minute">
              <UsageBar used={load} limit={1}>
                {load.toFixed(2)}
              </UsageBar>
            </span>
          ) : (
            <Unknown />
          )}
        </Cell>
        <Cell label="Memory" className={styles['cell']}>
          {here ? <Memory node={node} /> : <Unknown />}
        </Cell>
        <Cell label="Gossip" className={styles['cell']}>
          {here && roundTripMs !== null ? formatMs(roundTripMs) : <Unknown />}
        </Cell>
        <Cell label="Database" className={styles['cell']}>
          {here ? <DatabaseLink node={node} /> : <Unknown />}
        </Cell>
        <Cell label="Started" className={styles['cell']}>
          {here ? <Ago time={node.startedAt} now={now} /> : <Unknown />}
        </Cell>
        <Cell label="Last seen" className={styles['cell']}>
          <Ago time={node.seenAt} now={now} />
        </Cell>
        <td role="cell" className={`${card['actions']} ${styles['actions']}`}>
          <NodeButtons node={node} isLast={isLast} />
        </td>
      </tr>
      <tr role="row" id={id} className={styles['detail']} hidden={!opened}>
        <td role="cell" colSpan={columns}>
          {opened && <NodeSessions name={name} now={now} />}
        </td>
      </tr>
    </>
  )
}

function State({ node, now }: { node: NodeJson; now: number }): ReactNode {
  const { state, reason } = summarize(node, now)
  return (
    <>
      <Sign look={LOOKS[state]} word={NODE_WORDS[state]} />
      {reason !== null && (
        <Text size="xs" mt={4} className={styles['reason']}>
          {reason}
        </Text>
      )}
    </>
  )
}

function Memory({ node: { memory, gpus } }: { node: NodeJson }): ReactNode {
  const used = memory ? memory.totalBytes - memory.availableBytes : 0
  return (
    <>
      {memory ? (
        <>
          <UsageBar used={used} limit={memory.totalBytes}>
            {formatBytes(used)}
          </UsageBar>
          <FinePrint>of {formatBytes(memory.totalBytes)}</FinePrint>
        </>
      ) : (
        <Unknown />
      )}
      {gpus && gpus.total > 0 && (
        <FinePrint>
          GPUs: {gpus.used} of {gpus.total} in use
        </FinePrint>
      )}
    </>
  )
}

function DatabaseLink({ node: { databaseMs, listening } }: { node: NodeJson }): ReactNode {
  return (
    <>
      {databaseMs === null ? <Unknown /> : formatMs(databaseMs)}
      {listening === true && (
        <FinePrint title="The database notifies the node of every change">live updates</FinePrint>
      )}
      {listening === false && (
        <span
          className={styles['deaf']}
          title="The node polls the database until notifications work again"
        >
          <IconAlertTriangle size={14} aria-hidden />
          no live updates
        </span>
      )}
    </>
  )
}

/** A version without the time of its commit, for which the table has no room. */
function Version({ version }: { version: string }): ReactNode {
  const [number, commit] = version.split(/-\d{14}\./)
  return (
    <div title={version}>
      {number}
      <FinePrint>{commit}</FinePrint>
    </div>
  )
}
