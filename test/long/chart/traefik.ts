import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { execa } from 'execa'
import type { Test } from 'tap'
import { MACHINE, type Release } from './chart-release.ts'

/** Returns a port for Traefik, which the values and the Gateway must name before Traefik starts. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, MACHINE)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

/** Starts Traefik on this machine for the objects of a release, with the entry point websecure. It ends with the test. */
export function startTraefik(
  t: Test,
  release: Release,
  options: {
    readonly provider: 'kubernetesIngress' | 'kubernetesGateway'
    readonly port: number
    readonly args?: readonly string[]
  },
): void {
  const { provider, port, args = [] } = options
  const own = [
    `--entryPoints.websecure.address=${MACHINE}:${port}`,
    `--providers.${provider}.namespaces=${release.namespace}`,
    '--global.checkNewVersion=false',
    '--log.noColor',
  ]
  const traefik = execa('traefik', [...own, ...args], { env: release.environment, reject: false })
  t.teardown(async () => {
    traefik.kill('SIGKILL')
    const { stdout, stderr } = await traefik
    if (!t.passing()) process.stderr.write(`${stdout}\n${stderr}\n`)
  })
}
