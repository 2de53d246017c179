import { Anchor, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import { Problem } from '../shell/load-problem.tsx'
import styles from './admin.module.css'
import { clusterProblems } from './cluster-problems.ts'
import { useLauncher } from './use-dashboard.ts'

/** Lists what needs an administrator now; shows nothing if all is well. */
export function NeedsAttention({ dashboard }: { dashboard: DashboardJson }): ReactNode {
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
