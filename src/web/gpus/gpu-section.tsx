import { Anchor, Title } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { GpuJson } from '../../api/nodes/gpus.ts'
import { formatBytesOf, formatPercent } from '../../system/formats/format-usage.ts'
import { Cell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { FinePrint, RowName } from '../shell/texts.ts'
import { UsageBar } from '../shell/usage-bar.tsx'

const COLUMNS = ['GPU', 'Node', 'Held by', 'Busy', 'Memory'] as const

/** GPUs with their holders and their use, for administrators; empty without GPUs. */
export function GpuSection({ gpus }: { gpus: readonly GpuJson[] }): ReactNode {
  if (gpus.length === 0) return null
  return (
    <section aria-labelledby="gpus">
      <Title order={2} size="h3" mt="xl" mb="sm" id="gpus">
        GPUs
      </Title>
      <CardTable label="GPUs" columns={COLUMNS}>
        {gpus.map((gpu) => (
          <GpuRow key={`${gpu.node} ${gpu.uuid}`} gpu={gpu} />
        ))}
      </CardTable>
    </section>
  )
}

function GpuRow({ gpu }: { gpu: GpuJson }): ReactNode {
  const { uuid, index, name, node, free, holder, percent, usedMemoryBytes, memoryBytes } = gpu
  return (
    <tr role="row" className={card['row']}>
      <td role="cell" className={card['wide']}>
        <RowName>
          {index}: {name}
        </RowName>
        <FinePrint>{uuid}</FinePrint>
      </td>
      <Cell label="Node">{node}</Cell>
      <Cell label="Held by">
        {gpu.fault && <div>The card {gpu.fault}.</div>}
        {holder === null && !gpu.fault && (free ? 'Nobody' : 'Work that is starting or ending')}
        {holder !== null && (
          <>
            <Anchor
              component={Link}
              href={`/admin?user=${encodeURIComponent(holder.user)}`}
              inherit
            >
              {holder.user}
            </Anchor>
            <FinePrint>
              {holder.kind === 'session' ? 'Session' : 'Job'}
              {holder.name !== null && ` “${holder.name}”`}
            </FinePrint>
          </>
        )}
      </Cell>
      <Cell label="Busy">{percent === null ? <Unknown /> : formatPercent(percent)}</Cell>
      <Cell label="Memory">
        {usedMemoryBytes === null ? (
          <Unknown />
        ) : (
          <UsageBar used={usedMemoryBytes} limit={memoryBytes}>
            {formatBytesOf(usedMemoryBytes, memoryBytes)}
          </UsageBar>
        )}
      </Cell>
    </tr>
  )
}
