import { pid } from 'node:process'
import {
  type InheritedSocket,
  type InheritedSockets,
  missingKeys,
  takeInheritedSockets,
} from '../../gateway/inherited-socket.ts'
import { type Config, dataPaths } from '../../config.ts'
import { smallValues } from '../../config/warnings.ts'
import { makeStateDirectories, makeJobOutputDirectory } from '../../wiring/files.ts'
import { UnavailableServer } from '../../wiring/unavailable-server.ts'
import { leaveRoot } from '../../system/accounts/leave-root.ts'
import { systemdNotifier } from '../../system/linux/notify-systemd.ts'
import { createLog } from '../../log.ts'
import { nodeAccount } from '../../system/accounts/node-account.ts'
import { programFiles } from '../../system/program-files.ts'
import { bindSmallPort } from '../../gateway/listen.ts'
import type { NodeMessage } from '../../supervisor/messages.ts'
import { lastingPath } from '../../supervisor/program-copy.ts'
import { keepBallast } from '../../system/files/ballast.ts'
import { systemdLink } from '../../system/systemd-link.ts'
import type { ConfigOptions } from '../options/config-options.ts'
import { followConfig } from '../options/read-config.ts'
import type { CliContext } from '../context.ts'
import { ended } from '../ended.ts'
import { describeError } from '../failure.ts'

/** Runs a node until the process receives a stop signal. Throws if the node cannot serve. */
export async function runNode(context: CliContext, options: ConfigOptions): Promise<void> {
  const inherited = takeInheritedSockets(context.environment, pid)
  const unavailable = new UnavailableServer()
  unavailable.standBy(Object.values(inherited))
  const listener = listenerOf(context, inherited.main)
  if (inherited.main === undefined) void listener?.then((held) => unavailable.standBy([held]))
  try {
    await runOn({ ...inherited, listener, unavailable }, context, options)
  } catch (error) {
    await unavailable.respondBeforeExit(context.stopSignal())
    throw error
  }
}

/** The sockets that were open when the process started, and what responds on them. */
interface OpenSockets extends InheritedSockets {
  readonly listener: Promise<InheritedSocket> | undefined
  readonly unavailable: UnavailableServer
}

async function runOn(
  inherited: OpenSockets,
  context: CliContext,
  options: ConfigOptions,
): Promise<void> {
  const { parent, environment, version, webDirectory } = context
  const { listener: given, unavailable } = inherited
  const tell = (message: NodeMessage, handle?: Parameters<NonNullable<typeof parent>['send']>[1]) =>
    parent?.send(message, handle)
  const { live, log, onHangUp, watchSecrets } = followConfig(context, options, (config) =>
    createLog(config.log.level, 'node'),
  )
  const warnOfSmallValues = (config: Config) => {
    for (const warning of smallValues(config))
      log.warn({ warning }, 'a value of the configuration is unusually low')
  }
  warnOfSmallValues(live.config)
  live.onChange(warnOfSmallValues)
  watchSecrets()
  const signal = context.stopSignal(onHangUp)
  const systemd = systemdLink(environment, pid, systemdNotifier)
  const { startNode } = await import('../../wiring/node.ts')
  const { readNodeFiles } = await import('../../wiring/files.ts')
  const isFirst = environment['ATELIER_NODE'] === 'first'
  try {
    const files = readNodeFiles(live.config)
    unavailable.certificate = files.certificate
    const missing = missingKeys(inherited, live.config)
    if (missing.length > 0) {
      log.warn(
        { missing },
        'systemd listens on a port that this node does not serve, so clients wait there forever; set the missing key, or disable the socket unit',
      )
    }
    const { host, port: ownPort, redirect_port: redirectPort } = live.config.server
    const bound = (port: number | undefined, key?: string) =>
      context.account.root ? bindSmallPort(host, port, key) : undefined
    const own = given ? undefined : await bound(ownPort)
    const listener = given ?? (own && Promise.resolve(own))
    const redirect = inherited.redirect ?? (await bound(redirectPort, 'server.redirect_port'))
    await prepare(context, live.config)
    // `atelier start` has done this before it started its database.
    if (parent === undefined) keepBallast(live.config.data.directory, log)
    const node = await startNode({
      live,
      files,
      log,
      version,
      signal,
      unavailable,
      webDirectory,
      program: { node: context.execPath, script: lastingPath(context.script, live.config) },
      withSignInLink: isFirst,
      ...(listener && { listener }),
      sockets: { metrics: inherited.metrics, peer: inherited.peer, redirect },
      onWait(what, limit) {
        systemd.notifyStatus(what, limit)
        tell({ type: 'waiting', what, isLimited: limit !== undefined })
      },
    })
    const { port, signInToken } = node
    // Only the first node's parent may hold the socket; otherwise connections would wait for a node that has stopped.
    tell({ type: 'ready', port, signInToken }, isFirst ? node.handle : undefined)
    systemd.ready(() => node.status())
    await ended(AbortSignal.any([signal, node.failed]))
    systemd.stopping()
    await node.stop()
    node.failed.throwIfAborted()
  } catch (error) {
    if (signal.aborted) return
    log.error({ err: error }, 'the node cannot serve')
    tell({ type: 'failed', reason: describeError(error) })
    throw error
  }
}

/** Creates what may need root, then gives up root before the node accepts requests. */
async function prepare({ account: { root }, script }: CliContext, config: Config): Promise<void> {
  const account = root ? await nodeAccount(config) : undefined
  makeJobOutputDirectory(dataPaths(config).jobOutput, account)
  makeStateDirectories(config, account)
  if (account === undefined) return
  leaveRoot(account, { files: programFiles(script), directory: config.data.directory })
}

/** Returns the listening socket from `atelier start` or systemd, if there is one. */
function listenerOf(
  context: CliContext,
  inherited: InheritedSocket | undefined,
): Promise<InheritedSocket> | undefined {
  if (context.environment['ATELIER_NODE'] === 'again') return handedListener(context)
  return inherited && Promise.resolve(inherited)
}

/** Returns the listening socket that `atelier start` keeps open for its nodes. */
function handedListener({ parent }: CliContext): Promise<InheritedSocket> {
  return new Promise((resolve) => {
    parent?.onMessage((_message, handle) => {
      if (isSocket(handle)) resolve(handle)
    })
  })
}

function isSocket(handle: unknown): handle is InheritedSocket {
  return (
    typeof handle === 'object' && handle !== null && 'fd' in handle && typeof handle.fd === 'number'
  )
}
