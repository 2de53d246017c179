import { z } from 'zod'
import type { Reach } from '../../../nodes/peers/peer-client.ts'
import { failed, ok, skipped, type Check } from '../check.ts'
import { listed } from './doctor-peers.ts'

const reachBody = z.object({ reached: z.boolean(), code: z.string().nullable() })

/** Checks that this node and each other node reach each other over HTTP. */
export const http: Check = {
  name: 'peers-http',
  area: 'cluster',
  looksAt: 'HTTP between nodes, in both directions',
  dependsOn: ['cluster-key', 'clock'],
  async run({ peers }) {
    const asked = await peers()
    const { own, others, unreached } = asked
    if (others.length === 0) return skipped('No other node is online.')
    const [lost] = unreached
    if (lost !== undefined) {
      const { name, url } = lost.peer
      return failed(
        `This node cannot reach ${name} at ${url}: ${why(lost.way)}.`,
        mend(lost.way, url, name),
      )
    }
    const names = listed(others.map(({ name }) => name))
    if (own === undefined)
      return ok(`This node reaches ${names}. The other direction needs a running node.`)
    const path = `/reach/${encodeURIComponent(own.name)}/${encodeURIComponent(own.url)}`
    const reported = await asked.requestAll(path, (answer) => reachBody.parse(answer))
    const deaf = reported.find(({ answer }) => answer?.reached === false)
    if (deaf?.answer === undefined) return ok(`This node and ${names} reach each other.`)
    return failed(
      `${deaf.peer.name} cannot reach this node at ${own.url}: ${why(deaf.answer)}.`,
      mend(deaf.answer, own.url, 'this node'),
    )
  },
}

function why({ code }: Reach): string {
  if (code === null) return 'another program or another node answers there'
  if (/ENOTFOUND|EAI_/.test(code)) return 'the host name cannot be resolved'
  if (code === 'ECONNREFUSED') return 'nothing listens there'
  if (/TIMEDOUT|TIMEOUT|UNREACH/.test(code)) return 'the server does not answer'
  return code
}

function mend({ code }: Reach, url: string, who: string): string {
  const { hostname, port } = new URL(url)
  if (/ENOTFOUND|EAI_/.test(code ?? '')) {
    return `Add ${hostname} to DNS or to /etc/hosts on that server, or set node.url of ${who} to an IP address.`
  }
  if (/TIMEDOUT|TIMEOUT|UNREACH/.test(code ?? '')) {
    return `Open TCP port ${port} in the firewalls between all nodes.`
  }
  return `Check that ${who} runs and listens there (server.host, node.url), and that the host name points to the right server.`
}
