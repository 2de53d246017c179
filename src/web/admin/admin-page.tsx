import { Anchor, Skeleton, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { useMe } from '../api/queries.ts'
import { DiskCards, HomesWarning } from '../disks/disk-card.tsx'
import { GpuSection } from '../gpus/gpu-section.tsx'
import { LoadProblem, Problem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { AdminHead } from './admin-head.tsx'
import styles from './admin.module.css'
import { AdministratorsOnly } from './administrators-only.tsx'
import { CapacitySection } from './capacity-section.tsx'
import { ClusterCharts } from './cluster-charts.tsx'
import { clusterProblems } from './cluster-problems.ts'
import { RunningSection } from './running-section.tsx'
import { useDashboard, useLauncher } from './use-dashboard.ts'
import { useMay } from './use-may.ts'
import { UsersSection } from './users-table.tsx'

/** The dashboard for administrators: the cluster now and over time. A role sees only the work of its users. */
export function AdminPage(): ReactNode {
  const isByRole = useMe().data?.role === 'user'
  return <AdministratorsOnly right="view">{isByRole ? <Work /> : <Dashboard />}</AdministratorsOnly>
}

function Work(): ReactNode {
  const heading = usePageHeading('Dashboard')
  const seesDisks = useMay()('usage')
  return (
    <>
      <AdminHead title="Dashboard" heading={heading} />
      {seesDisks && <HomesWarning />}
      <RunningSection />
      {seesDisks && <DiskCards />}
    </>
  )
}

function Dashboard(): ReactNode {
  const heading = usePageHeading('Dashboard')
  const { data, error, refetch } = useDashboard()
  return (
    <>
      <AdminHead title="Dashboard" heading={heading} />
      {error !== null && (
        <LoadProblem
          title={
            data === undefined ? 'The dashboard could not be loaded' : 'This may be out of date'
          }
          error={error}
          onRetry={refetch}
        />
      )}
      <HomesWarning />
      {data === undefined && error === null && <Skeleton height={96} radius="md" aria-hidden />}
      {data !== undefined && (
        <>
          <NeedsAttention dashboard={data} />
          <Tiles dashboard={data} />
        </>
      )}
      <RunningSection />
      <div className={styles['section']}>
        {data !== undefined && <CapacitySection dashboard={data} />}
        <DiskCards />
      </div>
      <GpuSection gpus={data?.gpus ?? []} />
      {data !== undefined && <UsersSection users={data.users} total={data.totals.users} />}
      <ClusterCharts />
    </>
  )
}

/** The current totals of the cluster. */
function Tiles({ dashboard: { totals, nodes } }: { dashboard: DashboardJson }): ReactNode {
  const alive = nodes.filter(({ state }) => state === 'alive' || state === 'suspect').length
  const tiles = [
    { title: 'Users', value: totals.users, more: 'with sessions or jobs' },
    { title: 'Sessions', value: totals.sessions, more: 'not ended' },
    { title: 'Jobs', value: totals.jobs, more: `plus ${totals.waiting} waiting` },
    { title: 'Nodes', value: alive, more: `running, of ${nodes.length}` },
  ]
  return (
    <dl className={styles['tiles']}>
      {tiles.map(({ title, value, more }) => (
        <div key={title} className={styles['tile']}>
          <dt>{title}</dt>
          <dd>
            <span className={styles['figureValue']}>{value.toLocaleString()}</span>
            <span className={styles['more']}>{more}</span>
          </dd>
        </div>
      ))}
    </dl>
  )
}

/** Lists what needs an administrator now; shows nothing if all is well. */
function NeedsAttention({ dashboard }: { dashboard: DashboardJson }): ReactNode {
  const { data: launcher = [] } = useLauncher()
  const problems = clusterProblems(dashboard, launcher, Date.parse(dashboard.at))
  if (problems.length === 0) return null
  return (
    <Problem mb="md" radius="lg" title="Needs attention">
      <ul className={styles['problems']}>
        {problems.map(({ says, fix }) => (
          <li key={says}>
            <Text span inherit fw={600}>
              {says}
            </Text>{' '}
            {fix}
          </li>
        ))}
      </ul>
      <Anchor component={Link} href="/cluster" size="sm" c="inherit" underline="always">
        Go to the page Cluster
      </Anchor>
    </Problem>
  )
}
