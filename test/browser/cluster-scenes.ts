import { clusterNode, nodeSessions, someNodes } from './node-scenes.ts'
import type { Scene } from './scene-check.ts'
import { sessionView } from './scenes.ts'

const silent = { cpuPercent: null, memoryBytes: null, reachable: false }
/** Sessions on healthy, unreachable and lost nodes. */
export const SPREAD_SESSIONS = [
  sessionView('lost', { ...silent, state: 'Lost', name: 'thesis', node: 'node-2' }),
  sessionView('away', { ...silent, name: 'model', node: 'node-4' }),
  sessionView('coming', { ...silent, state: 'Starting', node: 'node-4' }),
  sessionView('here', { name: 'plots', ide: 'vscode' }),
  sessionView('there', { node: 'node-3', ide: 'rstudio', state: 'Idle' }),
]
const ONE = [clusterNode('node-1', { self: true, roundTripMs: null })]
/** Three nodes: one healthy, one drained and one lost. */
export const THREE_NODES = [
  ...ONE,
  clusterNode('node-2', { draining: true, sessions: 0 }),
  ...someNodes()
    .filter(({ state }) => state === 'lost')
    .map((node) => ({ ...node, name: 'node-3' })),
]

const cluster = { path: '/cluster', heading: 'Cluster' }
/** Scenes of the pages that show a cluster. */
export const CLUSTER_SCENES: readonly Scene[] = (
  [
    { name: 'cluster', ...cluster, responses: { nodes: someNodes() } },
    {
      name: 'cluster-three',
      ...cluster,
      responses: { nodes: THREE_NODES, nodeSessions: nodeSessions() },
      show: async (page) => {
        await page.getByRole('button', { name: '4 sessions of node-1' }).click()
        await page.getByRole('table', { name: 'Sessions of node-1' }).waitFor()
      },
    },
    { name: 'cluster-one', ...cluster, responses: { nodes: ONE } },
    {
      name: 'cluster-drain',
      ...cluster,
      responses: { nodes: THREE_NODES },
      heading: 'Drain node-1?',
      show: (page) => page.getByRole('button', { name: 'Drain node-1', exact: true }).click(),
    },
    {
      name: 'cluster-remove-refused',
      ...cluster,
      responses: { nodes: someNodes() },
      heading: 'Remove node-4?',
      show: async (page) => {
        await page.getByRole('button', { name: 'Remove node-4' }).click()
        await page.getByRole('button', { name: 'Remove', exact: true }).click()
        await page.getByText('node-4 could not be removed').waitFor()
      },
    },
    {
      name: 'cluster-error',
      ...cluster,
      responses: { nodes: 'unavailable' },
      show: (page) => page.getByText('The nodes could not be loaded').waitFor(),
    },
    { name: 'home-cluster', path: '/', heading: 'Sessions' },
    { name: 'start-lost', path: '/sessions/lost', heading: /server of thesis is lost/ },
    { name: 'start-unreachable', path: '/sessions/coming', heading: 'Starting JupyterLab' },
  ] satisfies readonly Scene[]
).map((scene: Scene) => ({
  ...scene,
  responses: { sessions: SPREAD_SESSIONS, ...scene.responses },
}))
