import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { execa } from 'execa'
import type { Config } from '../../../config.ts'
import { systemCode } from '../../../errors.ts'
import { failed, ok, skipped, type Check } from '../check.ts'
import { printableName } from '../../../system/linux/process-name.ts'

interface Port {
  readonly key: string
  readonly host: string
  readonly port: number
  readonly protocol: 'tcp' | 'udp'
}

/** Checks that the ports of a node are free if no node is running. */
export const ports: Check = {
  name: 'ports',
  area: 'server',
  looksAt: 'whether the ports of the node are free',
  async run({ config, life, node }) {
    const wanted = portsOf(config).filter(({ port }) => port !== 0)
    const names = wanted.map(({ port, protocol }) => `${protocol.toUpperCase()} ${port}`).join(', ')
    if ((await life()) === 'runs') return ok(`The node ${node ?? ''} uses ${names}.`)
    for (const port of wanted) {
      const code = await bindError(port)
      if (code === undefined) continue
      const { key, host } = port
      if (code === 'EACCES')
        return skipped(`Only root can use port ${port.port}. Run this command as root.`)
      if (code === 'EADDRNOTAVAIL') {
        return failed(
          `${host} (${key.replace('port', 'host')}) is not an address of this server.`,
          'Set it to an address from "ip address", or to "0.0.0.0" for all addresses.',
        )
      }
      const holder = await holderOf(port)
      // systemd passes the port to the node when the node starts.
      if (holder?.name === 'systemd') continue
      const who =
        holder === undefined
          ? 'another program'
          : `${printableName(holder.name)} (process ${holder.pid})`
      return failed(
        `${port.protocol.toUpperCase()} port ${port.port} is already used by ${who}.`,
        `Stop that program, or set ${key} to another port.`,
      )
    }
    return ok(`${names}: free.`)
  },
}

function portsOf({ server, peer, gossip, cluster }: Config): readonly Port[] {
  const tcp = { host: server.host, protocol: 'tcp' } as const
  const own: Port[] = [{ ...tcp, key: 'server.port', port: server.port }]
  if (!cluster.enabled) return own
  if (peer.port !== undefined) own.push({ ...tcp, key: 'peer.port', port: peer.port })
  const host = gossip.host ?? server.host
  return [...own, { key: 'gossip.port', host, port: gossip.port, protocol: 'udp' }]
}

/** Returns the system's error code if a port cannot be used, else undefined. Releases the port afterwards. */
async function bindError({ host, port, protocol }: Port): Promise<string | undefined> {
  const socket =
    protocol === 'tcp' ? createServer() : createSocket(host.includes(':') ? 'udp6' : 'udp4')
  try {
    const bound = once(socket, 'listening')
    if ('bind' in socket) socket.bind({ port, address: host, exclusive: true })
    else socket.listen({ host, port })
    await bound
  } catch (error) {
    return systemCode(error) ?? 'UNKNOWN'
  }
  await new Promise<void>((resolve) => void socket.close(() => resolve()))
  return undefined
}

async function holderOf({
  port,
  protocol,
}: Port): Promise<{ readonly name: string; readonly pid: string } | undefined> {
  const kind = protocol === 'tcp' ? '-Htlnp' : '-Hulnp'
  const { stdout } = await execa('ss', [kind, `sport = :${port}`], { reject: false })
  const [, name, pid] = /\(\("([^"]+)",pid=(\d+)/.exec(stdout ?? '') ?? []
  return name === undefined || pid === undefined ? undefined : { name, pid }
}
