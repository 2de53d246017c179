import { z } from 'zod'
import { fingerprints } from '../../../config/fingerprints.ts'
import { failed, ok, warning, type Check } from '../check.ts'
import { listed } from './doctor-peers.ts'

const factsBody = z.object({ version: z.string(), keys: z.record(z.string(), z.string()) })

/** Checks that all nodes run the same version with the same configuration, except for each node's own keys. */
export const sameConfig: Check = {
  name: 'peers-alike',
  area: 'cluster',
  looksAt: 'whether all nodes have the same version and configuration',
  dependsOn: ['cluster-key'],
  async run({ peers, config, clusterKey, version }) {
    const asked = await peers()
    const reported = await asked.requestAll('/facts', (answer) => factsBody.parse(answer))
    const own = fingerprints(config, (await clusterKey()).derive('configuration fingerprints'))
    for (const { peer, answer } of reported) {
      if (answer === undefined) continue
      const keys = Object.keys(own).filter((key) => (answer.keys[key] ?? own[key]) !== own[key])
      if (keys.length > 0) {
        return failed(
          `${peer.name} and this node have different values for ${listed(keys)}.`,
          'Set the same values on all nodes, and restart the nodes that you changed.',
        )
      }
    }
    const other = reported.find(({ answer }) => answer !== undefined && answer.version !== version)
    if (other === undefined)
      return ok(`All ${asked.covered} run version ${version} with the same configuration.`)
    return warning(
      `${other.peer.name} runs version ${other.answer?.version}, but this server has ${version}.`,
      'This is normal during an upgrade. Upgrade the remaining nodes soon.',
    )
  },
}
