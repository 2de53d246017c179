import type { ReactNode } from 'react'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import { useNow } from '../live/use-now.ts'
import styles from './nodes.module.css'
import { NodeRow } from './node-row.tsx'
import { takesSessions } from './node-words.ts'
import { CardTable, Head } from '../shell/card-table.tsx'

const COLUMNS: readonly { readonly title: string; readonly meaning?: string }[] = [
  { title: 'Node' },
  { title: 'State' },
  { title: 'Version' },
  { title: 'Sessions' },
  { title: 'Load', meaning: 'Load average per processor, last minute' },
  { title: 'Memory', meaning: 'Memory in use on the server, and GPUs that sessions and jobs hold' },
  { title: 'Gossip', meaning: 'Round trip from this node' },
  { title: 'Database', meaning: 'Round trip from the node to the database' },
  { title: 'Started' },
  { title: 'Last seen' },
]

/** The nodes of the cluster; cards on a narrow screen. */
export function NodeTable({ nodes }: { nodes: readonly NodeJson[] }): ReactNode {
  const now = useNow(5000)
  return (
    <CardTable
      label="Nodes"
      columns={COLUMNS.map(({ title, meaning }) => (
        <Head key={title} title={meaning}>
          {title}
        </Head>
      ))}
      hasActions
      className={styles['table']}
    >
      {nodes.map((node) => (
        <NodeRow
          key={node.name}
          node={node}
          isLast={!nodes.some((other) => other !== node && takesSessions(other))}
          columns={COLUMNS.length + 1}
          now={now}
        />
      ))}
    </CardTable>
  )
}
