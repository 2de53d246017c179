import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { execPath } from 'node:process'
import type { Test } from 'tap'
import { dataDirectory } from '../../../fixtures/atelier.ts'
import { debianHost } from '../../../fixtures/hosts/debian-host.ts'
import { OATH } from '../../../fixtures/identity/pam-service.ts'
import { network } from '../../../fixtures/network/network.ts'
import { placePlainIde } from '../../../fixtures/sessions/plain-ide.ts'
import { until } from '../../../fixtures/until.ts'
import { PACKAGES } from './packages.ts'

/** A server whose accounts come from people.ldif, with the units node-1, node-2, launcher-1 and launcher-2. */
interface DirectoryHost {
  /** The addresses of the nodes. */
  readonly nodes: readonly [string, string]
  /** A balancer that sends answers to PAM's prompts to the second node, and all other requests to the first. */
  readonly balancer: string
  /** Runs a command that must succeed, and returns its output. */
  readonly run: (command: string) => Promise<string>
}

/** Boots a small Debian with slapd, sssd, pam_oath and two nodes. */
export async function directoryHost(t: Test): Promise<DirectoryHost> {
  const [place] = network(t, 1).hosts
  if (place === undefined) throw new Error('there is no network')
  const host = await debianHost(t, {
    name: 'directory',
    host: place,
    installed: PACKAGES,
    shown: {
      '/usr/lib/atelier': join(import.meta.dirname, '../../../..'),
      '/srv/set-up': import.meta.dirname,
      '/srv/ides': await placePlainIde(await dataDirectory(t)),
      [execPath]: execPath,
    },
  })
  const run = async (command: string) => {
    const { code, stdout, stderr } = await host.run(command)
    if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
    return stdout.trim()
  }
  await run(`cd /srv/set-up && sh set-up.sh ${OATH.secret} ${execPath}`)
  const nodes = [`http://${host.address}:8001`, `http://${host.address}:8002`] as const
  const isReady = (node: string) =>
    fetch(`${node}/ready`).then(
      ({ ok }) => ok,
      () => false,
    )
  await until(async () => (await Promise.all(nodes.map(isReady))).every(Boolean)).catch(
    async (cause: unknown) => {
      throw new Error(await run('journalctl -n 40 -o cat -u "node-*" -u "launcher-*"'), { cause })
    },
  )
  return { nodes, balancer: await balancer(t, nodes), run }
}

async function balancer(t: Test, [first, second]: DirectoryHost['nodes']): Promise<string> {
  const server = createServer((asked, response) => {
    const { url = '', method, headers } = asked
    const node = url.includes('/sign-in/password/answer') ? second : first
    const sent = request(node + url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
    asked.pipe(sent).on('error', () => response.destroy())
    response.on('close', () => sent.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}
