import { hostname } from 'node:os'
import { z } from 'zod'
import { errorMessage } from '../../../errors.ts'
import { resolveHost, interfaceAddresses, ownUrl } from '../../../nodes/own-addresses.ts'
import { type Check, failed, ok } from '../check.ts'

const addressesBody = z.array(z.string())

/** Determines the URL at which other nodes reach this one, in the same way as the start of a node. */
export const address: Check = {
  name: 'cluster-address',
  area: 'cluster',
  looksAt: 'the address of this node for other nodes',
  async run({ peers, config, database }) {
    const asked = await peers()
    if (asked.own !== undefined) return ok(`The other nodes reach this node at ${asked.own.url}.`)
    const host = hostname()
    const reported =
      asked.others.length === asked.unreached.length
        ? []
        : await asked.requestAll(`/addresses/${encodeURIComponent(host)}`, (answer) =>
            addressesBody.parse(answer),
          )
    const { peer, server, node } = config
    try {
      const { url, why } = ownUrl({
        configured: node.url,
        host: server.host,
        port: peer.port ?? server.port,
        scheme: peer.port === undefined && server.certificate_file === undefined ? 'http' : 'https',
        hostname: host,
        interfaces: interfaceAddresses(),
        resolved: [
          await resolveHost(host),
          ...reported.flatMap(({ answer }) => (answer ? [answer] : [])),
        ],
        toDatabase: await (await database()).clientAddress(),
      })
      return ok(`The other nodes will reach this node at ${url} (from ${why}).`)
    } catch (error) {
      const said = errorMessage(error)
      const at = said.indexOf('Set ')
      return failed(said.slice(0, at).trim(), said.slice(at))
    }
  },
}
