import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Test } from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster, type TestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import {
  type SlurmCluster,
  startSlurm,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { isRoot } from '../../fixtures/identity/accounts.ts'

/** The name of the Launcher cluster that runs jobs on Slurm. */
export const HPC = 'hpc'

/** A real Slurm cluster, and two real nodes that use it. */
export interface SlurmNodes {
  readonly slurm: SlurmCluster
  readonly cluster: TestCluster
  readonly one: TestNode
  readonly two: TestNode
  /** Signed in at the first node. */
  readonly user: ApiUser
}

type Tables = Readonly<Record<string, Readonly<Record<string, unknown>>>>

/** Starts Slurm, and returns it with the settings of nodes that use it. Lost nodes are noticed after a few seconds. */
export async function startSlurmForNodes(
  t: Test,
  pluginSettings: Readonly<Record<string, string>> = {},
): Promise<{ readonly slurm: SlurmCluster; readonly settings: Tables }> {
  const slurm = await startSlurm(t)
  if (isRoot) await slurm.separateTmp()
  const file = join(await dataDirectory(t), 'slurm-plugin.conf')
  const lines = { 'slurm-conf': slurm.conf, 'poll-interval-seconds': 0.5, ...pluginSettings }
  const text = Object.entries(lines).map(([name, value]) => `${name}=${value}\n`)
  await writeFile(file, text.join(''))
  const settings = {
    cluster: { lease_seconds: 5 },
    launcher: { clusters: { [HPC]: { type: 'slurm', config_file: file } } },
  }
  return { slurm, settings }
}

/** Starts Slurm and two nodes with more settings. */
export async function startSlurmNodes(t: Test, more: Tables = {}): Promise<SlurmNodes> {
  const { slurm, settings } = await startSlurmForNodes(t)
  const cluster = await startTestCluster(t, { nodes: 2, settings: { ...settings, ...more } })
  const [one, two] = cluster.nodes
  if (one === undefined || two === undefined) throw new Error('a node is missing')
  const user = await cluster.signIn(one)
  await untilAllSeeAll(user, cluster)
  return { slurm, cluster, one, two, user }
}
