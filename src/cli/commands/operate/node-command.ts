import { Command, Option } from 'commander'
import { type NodeSummary, summarizeNode } from '../../../nodes/node-summary.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { apiCommand } from '../../api-command.ts'
import { parseDeadline } from '../../options/times.ts'
import { formatShortAgo } from '../../../system/formats/format-duration.ts'
import { ClusterNodes, type ClusterNode } from '../../client/cluster-nodes.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { connect } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, type Teaching } from '../../describe.ts'
import { Outage } from '../../client/outage.ts'
import { print, textTable } from '../../print.ts'
import { withUser, type UserOption } from '../../options/user-option.ts'
import { heldBy, untilDrained, workLine } from '../../client/until-drained.ts'

type Options = ConfigOptions & JsonOption & UserOption

const REASON = 'what the affected users are told about the deadline'

/** `atelier node` runs a node. Its subcommands manage the nodes of a cluster. */
export function nodeCommand(context: CliContext): Command {
  const leaf = (name: string, teaching: Teaching) =>
    apiCommand(name, teaching, (command) => withUser(withConfig(command)))

  const list = leaf('list', {
    summary: 'show the nodes of the cluster',
    description:
      'Shows the nodes of the cluster: state, version, number of sessions and jobs, load per processor, when each was last seen, and since when it is up or down. Below the table, it says why a node is not ready.',
    examples: [
      ['atelier node list', 'as a table'],
      ['atelier node list --json', 'with all fields of the API'],
    ],
  }).action((options: Options, command: Command) => listNodes(context, merged(options, command)))

  const drain = leaf('drain', {
    summary: 'stop placing new sessions on a node',
    description:
      'Stops placing new sessions and jobs on a node. Its current ones keep running. With --deadline, their users are told, and the node still takes work that no other node accepts. At the deadline Atelier stops what is left, and the sessions start again elsewhere or after the undrain. Use it before you take a server out of service. You need not drain a node to upgrade Atelier, because sessions survive a restart of their node.',
    examples: [
      ['atelier node drain node-2', 'prints what still runs there'],
      ['atelier node drain node-2 --wait', 'waits until nothing runs there'],
      [
        'atelier node drain node-2 --deadline "Tuesday 18:00" --reason "New kernel"',
        'announces a reboot',
      ],
    ],
  })
    .argument('<name>', 'the name of the node, from "atelier node list"')
    .addOption(deadlineOption())
    .option('--no-deadline', 'withdraw the deadline, and keep draining')
    .option('--reason <text>', REASON)
    .option('--wait', 'wait until the node has no sessions and jobs, and its deadline has passed')
    .action((name: string, options: Options & DrainOptions, command: Command) =>
      drainNode(context, name, { ...merged(options, command), action: 'drain' }),
    )

  const retire = leaf('retire', {
    summary: 'let a node leave for good, once it is empty',
    description:
      'Closes a node to all new work, and waits until it is empty. With --deadline, its users are told, Atelier stops what is left then, and the sessions start again on other nodes. Once the command has succeeded, switch the server off: no alert fires, and the cluster forgets the node. Until then, "atelier node undrain" withdraws the retirement.',
    examples: [
      ['atelier node retire node-7', 'waits for as long as its sessions and jobs run'],
      ['atelier node retire node-7 --deadline 30m', 'stops them after half an hour'],
    ],
  })
    .argument('<name>', 'the name of the node')
    .addOption(deadlineOption())
    .option('--reason <text>', REASON)
    .option('--no-wait', 'return at once; the state becomes "retired" when the node is empty')
    .action((name: string, options: Options & DrainOptions, command: Command) =>
      drainNode(context, name, { ...merged(options, command), action: 'retire' }),
    )

  const undrain = leaf('undrain', {
    summary: 'allow new sessions on a drained node again',
    description:
      'Reverses "atelier node drain" and "atelier node retire": the node gets new sessions and jobs again, and its deadline is withdrawn.',
    examples: [['atelier node undrain node-2', 'after maintenance of its server']],
  })
    .argument('<name>', 'the name of the node')
    .action((name: string, options: Options, command: Command) =>
      undrainNode(context, name, merged(options, command)),
    )

  const declareDead = leaf('declare-dead', {
    summary: 'start the sessions of a server that is off on other nodes',
    description:
      'Declares that the server of a node is off. Its sessions start again on other nodes, and its running jobs fail. Make sure first: if only its network is cut, this ends computations that would have continued. If the node starts again, it gets new work as before.',
    examples: [['atelier node declare-dead node-2', 'after a hardware failure']],
  })
    .argument('<name>', 'the name of the node')
    .option('--force', 'also if the server still answers on the network')
    .action((name: string, options: Options, command: Command) =>
      declareNodeDead(context, name, merged(options, command)),
    )

  const remove = leaf('remove', {
    summary: 'remove a node permanently',
    description:
      "Removes a node from the cluster's list. Drain and stop the node first: an online node cannot be removed. If its server is off, the sessions that are left start again on other nodes. If the node starts again, it rejoins the cluster.",
    examples: [['atelier node remove node-2', 'after its server was decommissioned']],
  })
    .argument('<name>', 'the name of the node')
    .action((name: string, options: Options, command: Command) =>
      removeNode(context, name, merged(options, command)),
    )

  const command = describe(withConfig(new Command('node')), {
    summary: 'run a node, or list, drain and retire nodes',
    description:
      'Without a subcommand, this runs a node, which serves the pages, the API and the traffic to sessions. It needs a database (database.url) and a Launcher on the same data directory; "atelier start" runs all three. If root starts the node, it switches to the account node.user before it serves requests. It uses the socket of a systemd socket unit if there is one. It logs JSON lines to standard error. SIGHUP reloads the configuration. SIGTERM stops the node, and sessions keep running.',
    examples: [
      [
        'atelier node --config /etc/atelier/atelier.toml',
        'as a service, together with "atelier launcher"',
      ],
    ],
  })
    // Options after the name of a subcommand belong to the subcommand.
    .enablePositionalOptions()
    .action(async (options: ConfigOptions) => {
      const { runNode } = await import('../../services/run-node.ts')
      await runNode(context, options)
    })
  for (const each of [list, drain, retire, undrain, declareDead, remove]) command.addCommand(each)
  return command
}

interface DrainOptions {
  readonly wait?: boolean
  readonly deadline?: Date | false
  readonly reason?: string
}

function deadlineOption(): Option {
  return new Option(
    '--deadline <time>',
    'when to stop what is left, such as "Tuesday 18:00", 2026-11-24T18:00, 30m or now',
  ).argParser((text) => parseDeadline(text, new Date()))
}

/** Adds the options that stand before the name of the subcommand. */
function merged<T extends ConfigOptions>(options: T, command: Command): T {
  const before: ConfigOptions = command.parent?.opts() ?? {}
  return { ...before, ...options, set: [...(before.set ?? []), ...(options.set ?? [])] }
}

async function listNodes(context: CliContext, options: Options): Promise<void> {
  const items = await (await clusterNodes(context, options)).list()
  const rows = items.map((node) => [
    node.name,
    summarize(node).state,
    node.version,
    String(node.sessions),
    String(node.jobs),
    node.load === null ? '' : node.load.toFixed(2),
    `${formatShortAgo(Date.now() - Date.parse(node.seenAt))} ago`,
    formatTime(node.lostAt ?? node.leftAt ?? node.startedAt),
  ])
  const headings = ['NAME', 'STATE', 'VERSION', 'SESSIONS', 'JOBS', 'LOAD', 'SEEN', 'SINCE']
  const text = [textTable(headings, rows), ...items.flatMap(reasonLines)].join('\n')
  print(context, options, { text, json: { items } })
}

async function drainNode(
  context: CliContext,
  name: string,
  options: Options & DrainOptions & { readonly action: 'drain' | 'retire' },
): Promise<void> {
  const nodes = await clusterNodes(context, options)
  const { action, deadline, reason } = options
  const change = { deadline: deadline === false ? null : deadline, reason }
  const drained = await nodes[action](name, (deadline ?? reason) === undefined ? undefined : change)
  const say = (left: string) => {
    // On standard error, because standard output is for the final result.
    if (!options.json) context.stderr.write(`${name} still has ${left}\n`)
  }
  const node = options.wait
    ? await untilDrained(nodes, drained, {
        say,
        outage: new Outage(context),
        signal: context.stopSignal(),
      })
    : drained
  const work = node.deadline && !options.wait && !options.json ? await nodes.workOf(name) : []
  print(context, options, {
    text: [lineOf(node), ...work.map(workLine), ...reasonLines(node)].join('\n'),
    json: node,
  })
}

async function undrainNode(context: CliContext, name: string, options: Options): Promise<void> {
  const node = await (await clusterNodes(context, options)).undrain(name)
  print(context, options, { text: [lineOf(node), ...reasonLines(node)].join('\n'), json: node })
}

async function declareNodeDead(
  context: CliContext,
  name: string,
  options: Options & { readonly force?: boolean },
): Promise<void> {
  const node = await (await clusterNodes(context, options)).declareDead(name, options.force)
  print(context, options, {
    text: `${name}  declared dead. Its sessions start again on other nodes.`,
    json: node,
  })
}

async function removeNode(context: CliContext, name: string, options: Options): Promise<void> {
  await (await clusterNodes(context, options)).remove(name)
  print(context, options, { text: `${name}  removed`, json: { name, removed: true } })
}

function lineOf(node: ClusterNode): string {
  return `${node.name}  ${summarize(node).state}  ${heldBy(node)}`
}

function reasonLines(node: ClusterNode): readonly string[] {
  const { state, reason } = summarize(node)
  return reason === null ? [] : [`${node.name} is ${state}. ${reason}`]
}

function summarize(node: ClusterNode): NodeSummary {
  return summarizeNode(node, { now: Date.now(), format: formatTime })
}

async function clusterNodes(context: CliContext, options: Options): Promise<ClusterNodes> {
  return new ClusterNodes({ client: await connect(context, options) })
}
