import { mkdirSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { geteuid, pid } from 'node:process'
import type { Account } from '../../system/accounts/accounts.ts'
import { type Config, dataPaths } from '../../config.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import {
  launcherClusters,
  clustersOfType,
  type PluginHost,
  positConfFile,
  toPositConf,
  scratchPaths,
} from '../../config/launcher-clusters.ts'
import { AccountProgram } from '../../launcher/service/accounts/account-program.ts'
import { accountTools } from '../../launcher/service/accounts/account-tools.ts'
import { Ledger } from '../../launcher/service/accounts/ledger.ts'
import { LocalAccounts } from '../../launcher/service/accounts/local-accounts.ts'
import { idRange } from '../../system/accounts/id-range.ts'
import { ImageCache } from '../../launcher/service/images/image-cache.ts'
import { ImageTools } from '../../launcher/service/images/image-tools.ts'
import { restoreNullDevice } from '../../launcher/service/images/restore-null-device.ts'
import { FirewallTable } from '../../launcher/service/private-ports/firewall-table.ts'
import { LauncherService } from '../../launcher/service/service.ts'
import { SignIn } from '../../launcher/service/sign-in.ts'
import { SignInThrottle } from '../../launcher/service/sign-in-throttle.ts'
import { setUserQuotas } from '../../launcher/service/set-user-quotas.ts'
import { systemdNotifier } from '../../system/linux/notify-systemd.ts'
import type { Log } from '../../log.ts'
import { nodeAccount } from '../../system/accounts/node-account.ts'
import { makeNodeFiles } from '../../wiring/files.ts'
import { JobAccounts } from '../../launcher/plugins/kit/job-accounts.ts'
import { jobUser } from '../../config/session-users.ts'
import { systemdLink } from '../../system/systemd-link.ts'
import type { CliContext } from '../context.ts'
import { ended } from '../ended.ts'
import { findDisabled } from '../../launcher/service/accounts/disabled-accounts.ts'
import { loginFlags, pamProgram } from '../plugins/login-flags.ts'
import { privatePortsOptions } from './private-ports-options.ts'

export interface LauncherRun {
  readonly live: LiveConfig
  readonly log: Log
  /** Aborted to stop the Launcher. */
  readonly signal: AbortSignal
  /** Whether root creates the files for a node that starts as the nodes' own account. */
  readonly makeNodeFiles?: boolean
  /** A copy of /proc/self/cgroup from the systemd unit for jobs. */
  readonly unitCgroupFile?: string
}

/** Runs the Launcher until `signal` is aborted. Throws if the Launcher cannot serve. */
export async function runLauncher(context: CliContext, run: LauncherRun): Promise<void> {
  const { live, log, signal, unitCgroupFile } = run
  const { config } = live
  const { launcherKey, launcherSocket } = dataPaths(config)
  if (context.account.root) restoreNullDevice(log)
  const node = context.account.root ? await nodeAccount(config) : undefined
  if (node !== undefined && run.makeNodeFiles) makeFor(node, config, log)
  const host = await pluginHost(context, { config, serverUser: node?.name, unitCgroupFile })
  const table = new FirewallTable({ file: join(dirname(launcherSocket), 'private-ports.nft'), log })
  const privatePorts = await privatePortsOptions(context, { live, log, table, nodeUid: node?.uid })
  writePositConf(host)
  const signIn = new SignIn({
    service: config.launcher.pam_service,
    minimumUid: config.launcher.minimum_uid,
    program: [context.execPath, pamProgram('authenticate')],
    throttle: new SignInThrottle({ now: () => performance.now() }),
    log,
  })
  const pamAccount = config.launcher.pam_sessions
    ? [context.execPath, pamProgram('account'), config.launcher.pam_service]
    : undefined
  const images = imageCache(context, run)
  const launcher = new LauncherService({
    socket: launcherSocket,
    keyFile: launcherKey,
    nodeAccount: node,
    instanceId: config.node.name ?? hostname(),
    log,
    clusters: launcherClusters(host),
    privatePorts,
    signIn,
    accountProgram: new AccountProgram({ path: () => live.config.launcher.account_program, log }),
    accounts: context.account.root ? localAccounts(config) : undefined,
    findDisabled: context.account.root ? (users) => findDisabled(users, pamAccount) : undefined,
    images,
    setQuotas: (order) => setUserQuotas(order, config.launcher.minimum_uid),
    teams: {
      program: [context.execPath, context.script, 'launcher', '--team-folder'],
      directory: config.teams.directory,
      keeper: node,
      minimumUid: config.launcher.minimum_uid,
    },
  })
  const systemd = systemdLink(context.environment, pid, systemdNotifier)
  await launcher.start()
  systemd.ready(() => 'Starts and controls sessions and jobs, which keep running without it.')
  live.onReload(() => void launcher.reload())
  await ended(signal)
  systemd.stopping()
  signIn.stop()
  images?.stop()
  await launcher.stop()
}

function imageCache({ account, environment }: CliContext, { live, log }: LauncherRun) {
  if (!account.root || clustersOfType(live.config, 'local').length === 0) return undefined
  const tools = new ImageTools({ environment, authFile: () => live.config.images.auth_file })
  return new ImageCache({ directory: dataPaths(live.config).images, tools, log })
}

function localAccounts(config: Config): LocalAccounts | undefined {
  const { uids, homes } = config.accounts
  const range = idRange(uids)
  const ledger = new Ledger(dataPaths(config).launcherLedger)
  const tools = accountTools(homes, config.launcher.home_marker)
  return range && new LocalAccounts({ range, homes, ledger, tools })
}

/** Creates the files of a node. Failures are only logged, because a node reports missing files itself. */
function makeFor(node: Account, config: Config, log: Log): void {
  try {
    makeNodeFiles(config, node)
  } catch (error) {
    log.warn({ err: error }, 'cannot create the files of the node')
  }
}

/** Returns what the Launcher needs to start its plugins. `serverUser` is the nodes' account if it differs from our own. */
async function pluginHost(
  { account, execPath, script, environment }: CliContext,
  parts: Record<'serverUser' | 'unitCgroupFile', string | undefined> & { config: Config },
): Promise<PluginHost> {
  const { config, serverUser, unitCgroupFile } = parts
  const user = jobUser(config, account)
  const minimumUid = config.launcher.minimum_uid
  const policy = { ownUid: geteuid?.() ?? -1, onlyUser: user, minimumUid, serverUser }
  const accounts = new JobAccounts(policy)
  await accounts.start()
  const only = user === undefined ? [] : [`--user=${user}`]
  const unit = unitCgroupFile === undefined ? [] : [`--unit-cgroup-file=${unitCgroupFile}`]
  return {
    config,
    root: account.root,
    serverUser: serverUser ?? account.name,
    local: {
      command: execPath,
      before: [script, 'plugin', 'local'],
      after: [...unit, ...loginFlags(config)],
    },
    accountFlags: [...only, `--minimum-uid=${minimumUid}`],
    environment,
    checkUser: (name) => accounts.find(name),
  }
}

/** Writes the configuration that plugins may read, and creates their scratch directories. */
function writePositConf(host: PluginHost): void {
  const file = positConfFile(host.config)
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  writeFileSync(file, toPositConf(host))
  for (const path of scratchPaths(host.config)) mkdirSync(path, { recursive: true, mode: 0o700 })
}
