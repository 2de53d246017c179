import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type * as Nginx from '../../src/gateway/nginx.ts'
import type { Program } from '../processes.ts'
import { nginxCommand, nginxConfig } from '../upstream/nginx-config.ts'
import { untilListening } from '../upstream/upstream.ts'
import { freePort, type Workplace } from '../workplace.ts'

/** What a load balancer stands in front of. */
export interface Behind {
  /** The checkout whose files configure the balancer. */
  readonly checkout: string
  /** The ports of node-1, node-2 and so on. */
  readonly ports: readonly number[]
  /** False for a server that has no health check, which the balancer then leaves out. */
  readonly isChecked: boolean
}

/** Starts a load balancer with the files that administrators copy, but with plain HTTP on loopback. */
export async function startBalancer(
  workplace: Workplace,
  name: keyof typeof COMMANDS,
  behind: Behind,
): Promise<{ readonly program: Program; readonly port: number }> {
  const port = await freePort()
  const directory = workplace.folder(`${name}-${port}`)
  const program = workplace.processes.start(await COMMANDS[name](directory, port, behind))
  await untilListening(port, program)
  return { program, port }
}

const COMMANDS = {
  async nginx(directory: string, port: number, { checkout, ports, isChecked }: Behind) {
    const read = (file: string) => readFileSync(join(checkout, 'nginx', file), 'utf8')
    // The build of an earlier benchmark lacks this module.
    const source = join(checkout, 'src/gateway/nginx.ts')
    const { upstreamFile } = (await import(source)) as typeof Nginx
    const places = ports.map((each) => `127.0.0.1:${each}`)
    const named = Object.fromEntries(places.map((place, at) => [`node-${at + 1}`, place]))
    const site = read('sites-available/atelier')
      .replace(/^server \{\n {2}listen 80;.*?^\}\n/ms, '')
      .replace(
        /include snippets\/atelier-listen.conf|listen 443.*(?=;)/,
        `listen 127.0.0.1:${port}`,
      )
      .replaceAll(/^ {2}(ssl_|listen \[).*\n/gm, '')
      .replaceAll(/include (snippets\/.*);/g, (_line, file: string) => read(file))
      .replace('/var/lib/nginx', directory)
    const http =
      upstreamFile(places, named) + (isChecked ? site : site.replace(/auth_request .*;$/m, ''))
    const file = join(directory, 'nginx.conf')
    writeFileSync(file, nginxConfig(directory, http))
    return nginxCommand(directory, file)
  },

  async haproxy(directory: string, port: number, { checkout, ports, isChecked }: Behind) {
    const forEach = (line: string) =>
      ports.map((each, at) =>
        line
          .replace('node-1.example.org:8787', `127.0.0.1:${each}`)
          .replaceAll('node-1', `node-${at + 1}`),
      )
    const text = readFileSync(join(checkout, 'docs/examples/haproxy.cfg'), 'utf8')
      .replace('bind :80', `bind 127.0.0.1:${port}`)
      .replaceAll(/^ {2}(bind :443|http-request redirect|server node-2).*\n/gm, '')
      .replace('X-Forwarded-Proto https', 'X-Forwarded-Proto http')
      .replaceAll(/^ {2}server node-1.*\n/gm, (line) => forEach(line).join(''))
    const file = join(directory, 'haproxy.cfg')
    writeFileSync(file, isChecked ? text : text.replace(/option httpchk.*/, ''))
    return ['haproxy', '-db', '-f', file] as const
  },
}
