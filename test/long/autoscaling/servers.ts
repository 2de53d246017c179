import { chown, mkdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Test } from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { tcpPostgres } from '../../fixtures/postgres/tcp-postgres.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

export const METRICS_TOKEN = 'a-token-for-prometheus'

/** Starts a cluster with one fixed node and two free addresses, configured as in docs/administrators/autoscaling.md. */
export async function cloud(t: Test) {
  const directory = await dataDirectory(t)
  // A stand-in for the cloud's API, which only notes the names.
  const fence = join(directory, 'fence')
  await writeFile(fence, '#!/bin/sh\necho "$ATELIER_NODE_NAME" >> "$0.calls"\n', { mode: 0o755 })
  const jobs = join(directory, 'job-output')
  await mkdir(jobs)
  // A node learns its address from its connection to the database.
  const { urlOf } = await tcpPostgres(t, (place) => ({
    listen_addresses: '0.0.0.0',
    hba_file: place('rules.conf', 'host all all samenet scram-sha-256\n'),
  }))
  const cluster = await startTestCluster(t, {
    nodes: 1,
    networked: true,
    spareHosts: 2,
    ownDatabase: (host) => urlOf('atelier', host),
    settings: {
      ides: { directory: await placePlainIde(directory) },
      api: { requests_per_minute: 1_000_000 },
      metrics: { token: METRICS_TOKEN },
      placement: { strategy: 'fill' },
      sessions: { node_limit: 3 },
      jobs: { directory: jobs, shared: true },
      cluster: {
        lease_seconds: 10,
        forget_after_seconds: 20,
        fence_program: fence,
        fence_after_seconds: 20,
      },
    },
  })
  await writeFile(`${fence}.calls`, '')
  await chown(`${fence}.calls`, (await stat(jobs)).uid, 0)
  const [fixed] = cluster.nodes
  if (fixed === undefined) throw new Error('there is no node')
  const user = await cluster.signIn(fixed)
  const request = { name: 'autoscaler', scopes: ['read', 'admin'], expiresInDays: 1 }
  const { token } = (await user.request<{ token: string }>('POST', '/api/v1/tokens', request)).body
  const environment = { ATELIER_ADDRESS: fixed.address, ATELIER_TOKEN: token }
  const listNodes = async () =>
    (await user.request<{ items: NodeJson[] }>('GET', '/api/v1/nodes')).body.items
  const findNode = async (name: string) => (await listNodes()).find((node) => node.name === name)
  return {
    cluster,
    directory,
    fixed,
    user,
    cli: new TestCli({ directory: await dataDirectory(t), environment }),
    listNodes,
    findNode,
    fenced: () => readFile(`${fence}.calls`, 'utf8'),
    /** Creates a server with an empty disk at the free address 1 or 2. */
    create: async (name: string, host: number, settings: object = {}): Promise<TestNode> => {
      const node = await cluster.add(name, settings, { host, hasOwnBoot: true })
      node.host?.plug()
      await node.revive()
      await until(async () => (await findNode(name))?.state === 'alive')
      return node
    },
    /** Switches a server off without a shutdown. */
    destroy: async (node: TestNode): Promise<void> => {
      node.host?.unplug()
      await node.die()
    },
  }
}
