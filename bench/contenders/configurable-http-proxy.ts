import { randomBytes } from 'node:crypto'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { untilListening, type Upstream, type Upstreams } from '../upstream/upstream.ts'
import { freePort, type Workplace } from '../workplace.ts'
import type { Contender } from './contender.ts'

/**
 * Starts JupyterHub's proxy with its own command line, and sets the routes through its API. The routes use the TCP
 * ports of the upstreams, because the proxy keeps connections open only for TCP.
 */
export async function startConfigurableHttpProxy(
  workplace: Workplace,
  { files, echo }: Upstreams,
  idsOf = ({ id }: Upstream): readonly string[] => [id],
): Promise<Contender> {
  const manifest = createRequire(import.meta.url).resolve('configurable-http-proxy/package.json')
  const script = join(dirname(manifest), 'bin', 'configurable-http-proxy')
  const [port, apiPort] = [await freePort(), await freePort()]
  const token = randomBytes(16).toString('hex')
  const program = workplace.processes.start(
    [
      process.execPath,
      script,
      '--ip=127.0.0.1',
      `--port=${port}`,
      '--api-ip=127.0.0.1',
      `--api-port=${apiPort}`,
      // As long as a node. The default would close a balancer's idle connections just when their next round begins.
      '--keep-alive-timeout=75000',
    ],
    { env: { CONFIGPROXY_AUTH_TOKEN: token } },
  )
  await untilListening(port, program)
  await untilListening(apiPort, program)
  const routes = [files, echo].flatMap((upstream) =>
    idsOf(upstream).map((id) => ({ ...upstream, id })),
  )
  for (const upstream of routes) {
    const { status } = await fetch(`http://127.0.0.1:${apiPort}/api/routes/s/${upstream.id}`, {
      method: 'POST',
      headers: { authorization: `token ${token}` },
      body: JSON.stringify({ target: `http://127.0.0.1:${upstream.port}` }),
    })
    if (status !== 201) throw new Error(`configurable-http-proxy refused a route: ${status}`)
  }
  return { name: 'configurable-http-proxy', program, portOf: () => port, headers: {} }
}
