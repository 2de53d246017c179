import { PROTOCOL } from '../../../nodes/cluster-node.ts'
import { dataPaths } from '../../../config.ts'
import { closeToOthers } from '../../../system/files/secret-access.ts'
import { failed, ok, skipped, type Check } from '../check.ts'

/** Checks that this node has the cluster key and the protocol of its database's cluster. */
export const membership: Check = {
  name: 'cluster-key',
  area: 'cluster',
  looksAt: 'whether this node has the right cluster key',
  async run({ config, database, clusterKey, peers }) {
    if (!config.cluster.enabled)
      return skipped('This node does not belong to a cluster (cluster.enabled).')
    const db = await database()
    const [cluster] = await db
      .query<{ fingerprint: string; protocol: number }>(
        'select key_fingerprint as fingerprint, protocol from atelier.cluster',
      )
      .catch(() => [])
    if (cluster === undefined)
      return ok('There is no cluster yet. The first node that starts creates it.')
    const { clusterKey: file } = dataPaths(config)
    const key = await clusterKey().catch(() => undefined)
    if (key?.fingerprint !== cluster.fingerprint) {
      const has = key === undefined ? 'no usable key' : 'another key'
      return failed(
        `The cluster of this database has the key ${cluster.fingerprint}, but this node has ${has}.`,
        `Copy the file from another node to ${file}, and protect it: ${closeToOthers(file, config.node.user)}`,
      )
    }
    if (cluster.protocol !== PROTOCOL) {
      return failed(
        'This version of Atelier is not compatible with the other nodes.',
        'Install the same version on all nodes.',
      )
    }
    const { others } = await peers()
    const names = others.map(({ name }) => name).join(', ')
    return ok(`This node has the right cluster key. Other online nodes: ${names || 'none'}.`)
  },
}
