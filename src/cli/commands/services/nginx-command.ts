import { Command, InvalidArgumentError } from 'commander'
import { namedAtelier } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print } from '../../print.ts'
import type { UpstreamOptions } from '../../services/watch-upstreams.ts'

const HELP = `
Environment variables:
  ATELIER_TOKEN    an API token of an administrator with the scope admin, created with: atelier token create
  ATELIER_ADDRESS  the address of a node, if you do not use --node
  A token is never an argument, because every user of a machine can read arguments.`

export function nginxCommand(context: CliContext): Command {
  const upstreams = describe(withJson(new Command('upstreams')), {
    summary: 'update the list of nodes in nginx',
    description:
      'Writes the nodes of the cluster to an nginx configuration file, lets nginx check it, and reloads nginx if the nodes have changed. Run it on the host of nginx, which needs this program but no node. Drained nodes stay in the file, because they still have sessions. Stopped nodes are removed. If no node answers, the file stays unchanged.',
    examples: [
      [
        'atelier nginx upstreams --node http://node-1:8787 http://node-2:8787',
        'updates the file once',
      ],
      [
        'atelier nginx upstreams --watch --node http://node-1:8787',
        'keeps the file up to date, as a service',
      ],
      [
        'atelier nginx upstreams --print --node http://node-1:8787',
        'only prints the nodes, for another load balancer',
      ],
    ],
  })
    .option(
      '--node <url...>',
      'the URLs of nodes; one is enough, others are used if it does not answer',
    )
    .option('--watch', 'keep running and follow changes')
    .option('--print', 'print host and port of each node instead of writing the file')
    .option(
      '--port <port>',
      'the port for browsers, if nodes use another port among themselves',
      portOf,
    )
    .option(
      '--file <file>',
      'the configuration file to write',
      '/etc/nginx/conf.d/atelier-upstreams.conf',
    )
    .option('--nginx <program>', 'the nginx program', 'nginx')
    .option(
      '--reload <command>',
      'the command that reloads nginx, such as "systemctl reload nginx" (default: "nginx -s reload")',
    )
    .addHelpText('after', HELP)
    .action((options: UpstreamOptions) => updateNginx(context, options))
  return new Command('nginx')
    .summary('keep the nodes in nginx up to date')
    .description('Commands for the host of the load balancer in front of a cluster.')
    .addCommand(upstreams)
}

function portOf(text: string): number {
  const port = Number(text)
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port
  throw new InvalidArgumentError('Use a port number from 1 to 65535.')
}

async function updateNginx(context: CliContext, options: UpstreamOptions): Promise<void> {
  const asked = nodesToAsk(context.environment, options.node)
  if (options.watch) {
    const { watchUpstreams } = await import('../../services/watch-upstreams.ts')
    return watchUpstreams(context, options, asked)
  }
  const { fetchNodes } = await import('../../client/follow-nodes.ts')
  const { liveNodes, namedNodes } = await import('../../../gateway/nginx.ts')
  const all = await fetchNodes(asked)
  const nodes = liveNodes(all, options.port)
  if (nodes.length === 0) {
    throw new CommandFailure(
      'NO_NODE',
      'The cluster has no running node. The file stays unchanged.',
    )
  }
  if (options.print) return print(context, options, { text: nodes.join('\n'), json: { nodes } })
  const { upstreamFile } = await import('../../services/watch-upstreams.ts')
  const isNew = await upstreamFile(options).update(nodes, namedNodes(all, options.port))
  print(context, options, {
    text: `nginx uses ${nodes.length === 1 ? 'one node' : `${nodes.length} nodes`}: ${nodes.join(' ')}`,
    json: { nodes, isNew },
  })
}

function nodesToAsk(
  environment: NodeJS.ProcessEnv,
  urls: readonly string[] = [],
): { readonly addresses: readonly string[]; readonly token: string } {
  const named = [...urls, environment['ATELIER_ADDRESS'] ?? ''].filter((url) => url !== '')
  if (named.length === 0) {
    throw new CommandFailure(
      'USAGE',
      'Name a node, for example: --node http://node-1.example.org:8787',
    )
  }
  const known = named.map((url) => namedAtelier({ ...environment, ATELIER_ADDRESS: url }))
  const found = known.filter((each) => each !== undefined)
  return { addresses: found.map(({ address }) => address), token: found[0]?.token ?? '' }
}
