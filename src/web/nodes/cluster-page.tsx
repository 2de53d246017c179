import { Alert, List, Skeleton, Text } from '@mantine/core'
import { useDocumentVisibility } from '@mantine/hooks'
import { IconInfoCircle } from '@tabler/icons-react'
import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useEffect, useState } from 'react'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import { NotForYou } from '../admin/administrators-only.tsx'
import { useMe } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import { KEYS } from '../api/session-cache.ts'
import type { Items } from '../api/session-view.ts'
import { doublingPause, ReconnectingSource } from '../live/reconnecting-source.ts'
import { useAnnouncedChanges } from '../live/use-announced-changes.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Announcement, useFocusRescue, usePageHeading } from '../shell/page.tsx'
import { NodeTable } from './node-table.tsx'
import { changedNodes, clusterSummary, versionsOf } from './node-words.ts'
import { useNodes } from './use-nodes.ts'

/** The live list of nodes for administrators, and an explanation for other users. */
export function ClusterPage(): ReactNode {
  const me = useMe()
  if (me.data?.role !== 'user') return <LiveCluster />
  return (
    <NotForYou title="Cluster" href="/" button="Go to my sessions">
      Your own sessions are on the home page:
    </NotForYou>
  )
}

function LiveCluster(): ReactNode {
  const heading = usePageHeading('Cluster')
  const { data: nodes, error, refetch } = useNodes()
  const problem = useNodeEvents() ?? error
  const announcement = useAnnouncedChanges(nodes, changedNodes)
  useFocusRescue(heading, nodes?.length)
  return (
    <>
      <AdminHead title="Cluster" heading={heading} />
      <LoadProblem
        title={nodes === undefined ? 'The nodes could not be loaded' : 'This may be out of date'}
        error={problem}
        onRetry={refetch}
      />
      {nodes === undefined && problem === null && <Skeleton height={160} radius="md" aria-hidden />}
      {nodes !== undefined && <Nodes nodes={nodes} />}
      <Announcement text={announcement} />
    </>
  )
}

function Nodes({ nodes }: { nodes: readonly NodeJson[] }): ReactNode {
  return (
    <>
      <Text c="dimmed" mb="lg">
        {clusterSummary(nodes)}
      </Text>
      <Versions nodes={nodes} />
      <NodeTable nodes={nodes} />
      {nodes.length === 1 && (
        <Text mt="lg" maw="46rem">
          To add a node, start Atelier on another server with <code>cluster.enabled = true</code>,
          the same <code>database.url</code>, the same cluster key and the same home directories.
        </Text>
      )}
    </>
  )
}

function Versions({ nodes }: { nodes: readonly NodeJson[] }): ReactNode {
  const versions = versionsOf(nodes)
  if (versions.length < 2) return null
  return (
    <Alert
      mb="md"
      color="var(--atelier-busy)"
      icon={<IconInfoCircle />}
      title={`Upgrade in progress: ${versions.length} versions are running`}
    >
      <List size="sm">
        {versions.map(({ version, names }) => (
          <List.Item key={version}>
            {version} on {names.join(', ')}
          </List.Item>
        ))}
      </List>
    </Alert>
  )
}

/** Keeps the nodes up to date while the page is visible. Returns the error if the server cannot read them, else null. */
function useNodeEvents(): Error | null {
  const { api } = useServices()
  const queries = useQueryClient()
  const [problem, setProblem] = useState<Error | null>(null)
  const visible = useDocumentVisibility() === 'visible'
  useEffect(() => {
    if (!visible) return undefined
    const source = new ReconnectingSource({
      open: () => api.events('/nodes/events'),
      pause: (n) => doublingPause(n, Math.random()),
      onOpen: () => undefined,
      onLost: () => undefined,
      events: {
        nodes: (data) => {
          setProblem(null)
          queries.setQueryData(KEYS.nodes, (data as Items<NodeJson>).items)
        },
        problem: (data) => {
          const { error } = data as { error: { message: string } }
          setProblem(new Error(error.message))
        },
      },
    })
    source.start()
    return () => source.stop()
  }, [api, queries, visible])
  return problem
}
