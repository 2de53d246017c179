import { Anchor, Text, Title } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { formatBytes, formatBytesOf } from '../../system/formats/format-usage.ts'
import { UsageBar } from '../shell/usage-bar.tsx'
import styles from './admin.module.css'
import { formatAmount } from './chart-shapes.ts'
import { UserName } from '../users/user-name.tsx'

/** The processors and memory in use against those of the nodes, and the users with the most memory. */
export function CapacitySection({ dashboard }: { dashboard: DashboardJson }): ReactNode {
  const { totals, capacity, memoryHolders } = dashboard
  const holders = memoryHolders.filter(({ memoryBytes }) => memoryBytes > 0)
  return (
    <div className={styles['capacity']}>
      <Resource
        title="Processors"
        total={totals.cpuPercent / 100}
        nodes={capacity.map(({ node, usedCpuPercent, processors }) => ({
          node,
          used: usedCpuPercent / 100,
          limit: processors,
        }))}
        format={(used, limit) => `${formatAmount(used)}${limit === null ? '' : ` of ${limit}`}`}
      />
      <Resource
        title="Memory"
        total={totals.memoryBytes}
        nodes={capacity.map(({ node, usedMemoryBytes, memoryBytes }) => ({
          node,
          used: usedMemoryBytes,
          limit: memoryBytes,
        }))}
        format={formatBytesOf}
      />
      <Card title="Most memory">
        {holders.length === 0 && <Text className={styles['more'] ?? ''}>No memory is in use.</Text>}
        <ol className={styles['shares']}>
          {holders.map(({ user, memoryBytes }) => (
            <li key={user}>
              <Anchor component={Link} href={`/admin?user=${encodeURIComponent(user)}`} inherit>
                <UserName name={user} />
              </Anchor>
              <span className={styles['number']}>{formatBytes(memoryBytes)}</span>
            </li>
          ))}
        </ol>
      </Card>
    </div>
  )
}

/** How many of the fullest nodes a card lists. */
const FULLEST = 3

function Resource({
  title,
  total,
  nodes,
  format,
}: {
  title: string
  /** The use of all sessions and jobs, also on external clusters. */
  total: number
  nodes: readonly { node: string; used: number; limit: number }[]
  format: (used: number, limit: number | null) => string
}): ReactNode {
  const sum = (key: 'used' | 'limit') => nodes.reduce((all, node) => all + node[key], 0)
  const [used, limit] = nodes.length === 0 ? [total, null] : [sum('used'), sum('limit')]
  const fullest = nodes.toSorted((a, b) => b.used / b.limit - a.used / a.limit).slice(0, FULLEST)
  // The two sums come from separate statements, so they may differ a little.
  const elsewhere =
    total - used > total / 100 ? `, plus ${format(total - used, null)} elsewhere` : ''
  return (
    <Card title={title}>
      <div className={styles['gauge']}>
        <UsageBar used={used} limit={limit}>
          <span className={styles['figureValue']}>{format(used, limit)}</span>
        </UsageBar>
      </div>
      <Text className={styles['more'] ?? ''}>
        in use by sessions and jobs{limit !== null && ` on the nodes${elsewhere}`}
      </Text>
      {nodes.length > 1 && (
        <ol className={styles['shares']} aria-label="The fullest nodes">
          {fullest.map((each) => (
            <li key={each.node}>
              <span>{each.node}</span>
              <span className={styles['number']}>{format(each.used, each.limit)}</span>
            </li>
          ))}
        </ol>
      )}
    </Card>
  )
}

/** A tile of the dashboard with a title. */
export function Card({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <section className={styles['tile']} aria-label={title}>
      <Title order={2} fz="sm" c="dimmed" fw={600}>
        {title}
      </Title>
      {children}
    </section>
  )
}
