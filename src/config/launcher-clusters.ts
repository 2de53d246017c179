import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { isMultiUser } from './session-users.ts'
import { type Config, dataPaths } from '../config.ts'
import type { ClusterOptions } from '../launcher/service/cluster.ts'
import { installationOf } from '../launcher/service/job.ts'
import { positConf, positFlags } from '../launcher/service/posit-options.ts'
import { LOCAL_CLUSTER } from '../launcher/service/service.ts'

type ClusterKeys = Config['launcher']['clusters'][string]

/** What the Launcher needs to start plugins. */
export interface PluginHost {
  readonly config: Config
  readonly root: boolean
  /** The account that connects to sessions. This is the Launcher's own account if it is not root. */
  readonly serverUser: string
  /** How to run our own local plugin: the program, and the arguments before and after its flags. `before` ends with its name. */
  readonly local: {
    readonly command: string
    readonly before: readonly string[]
    readonly after: readonly string[]
  }
  /** The flags of our own plugins that say which accounts may have jobs. */
  readonly accountFlags: readonly string[]
  readonly environment: NodeJS.ProcessEnv
  /** Throws a PluginError if this user may not have jobs. For other plugins, which do not check this. */
  readonly checkUser: (user: string) => Promise<unknown>
}

/** Our log levels as Posit's SDKs name them. */
const POSIT_LEVELS: Readonly<Record<string, string>> = {
  debug: 'DEBUG',
  info: 'INFO',
  warn: 'WARNING',
  error: 'ERROR',
  silent: 'OFF',
}

const LOCAL_ONLY: readonly [string, ClusterKeys][] = [
  [
    LOCAL_CLUSTER,
    {
      type: 'local',
      args: [],
      heartbeat_interval_seconds: 5,
      request_timeout_seconds: 30,
      bootstrap_timeout_seconds: 120,
      job_expiry_hours: 24,
      debug: false,
    },
  ],
]

export function positConfFile(config: Config): string {
  return join(config.data.directory, 'launcher', 'launcher.conf')
}

/**
 * Returns the configured Launcher clusters, the default one first. Without any, returns only Local, which runs jobs on
 * this machine.
 */
export function launcherClusters(host: PluginHost): readonly ClusterOptions[] {
  const { config } = host
  const all = [...namedClusters(config), ...(closedCluster(config) === undefined ? [] : LOCAL_ONLY)]
  return all.map(([name, keys], place) => ({
    ...clusterOptions(name, keys, host),
    // Sessions run in the default cluster, and our own plugin is always available.
    isRequired: place === 0 && keys.type === 'local',
    ...(place > 0 && keys.type === 'local' && { jobsDirectory: scratchPathOf(config, name, keys) }),
  }))
}

/**
 * Returns the name of a local cluster that the Launcher runs although users cannot choose it. It reads the homes that this
 * server shares with a batch system, and manages the work that began before another cluster became the default.
 */
export function closedCluster(config: Config): string | undefined {
  const named = namedClusters(config)
  if (named.some(([name, { type }]) => type === 'local' || name === LOCAL_CLUSTER)) return undefined
  const isNeeded = sharesHomes(named[0]?.[1].type) || existsSync(dataPaths(config).launcherScratch)
  return isNeeded ? LOCAL_CLUSTER : undefined
}

/** True for the types of clusters that cannot work unless their hosts have the homes of the nodes. */
export function sharesHomes(type: string | undefined): boolean {
  return type === 'slurm' || type === 'grid-engine'
}

/** Returns the Launcher cluster of the sessions that run on this server itself; undefined if none can. */
export function nodeCluster(config: Config): string | undefined {
  const own = namedClusters(config).find(
    ([name, { type }]) => type === 'local' || name === LOCAL_CLUSTER,
  )
  return own?.[0] ?? closedCluster(config)
}

/** Returns the name of the Launcher cluster of sessions and jobs that name none. */
export function defaultCluster(config: Config): string {
  return namedClusters(config)[0]?.[0] ?? LOCAL_CLUSTER
}

/** Returns the content of launcher.conf, in the format of Posit's plugins. */
export function toPositConf(host: PluginHost): string {
  return positConf({
    serverUser: host.serverUser,
    unprivileged: !host.root,
    threadPoolSize: threadPoolSize(),
    loggingDirectory: dataPaths(host.config).log,
    clusters: namedClusters(host.config).map(([name, { type, exe, config_file }]) => ({
      name,
      // Posit's own Kubernetes plugin has other settings.
      type: type === 'local' || type === 'slurm' ? type : 'plugin',
      exe: exe ?? host.local.command,
      configFile: config_file,
    })),
  })
}

/** Returns the scratch directories of external plugins. Our own plugin creates its directory itself. */
export function scratchPaths(config: Config): readonly string[] {
  return Object.entries(config.launcher.clusters)
    .filter(([, { type }]) => type === 'plugin')
    .map(([name, keys]) => scratchPathOf(config, name, keys))
}

function scratchPathOf(config: Config, name: string, { scratch_path }: ClusterKeys): string {
  const { launcherScratch } = dataPaths(config)
  return scratch_path ?? (name === LOCAL_CLUSTER ? launcherScratch : `${launcherScratch}-${name}`)
}

/** The types that run jobs on other hosts. */
const ELSEWHERE: readonly string[] = ['slurm', 'kubernetes', 'grid-engine']

/** Returns the Launcher clusters with their keys, including Local if it is implied. */
export function namedClusters(config: Config): readonly [string, ClusterKeys][] {
  const { clusters, default_cluster: standard } = config.launcher
  const named = Object.entries(clusters)
  // Sessions run on this server, unless the configuration says otherwise.
  const needsLocal =
    standard === undefined && named.every(([, { type }]) => ELSEWHERE.includes(type))
  const all = needsLocal ? [...LOCAL_ONLY, ...named] : named
  const rank = ([name, { type }]: [string, ClusterKeys]) => {
    if (name === standard) return -1
    if (name === LOCAL_CLUSTER) return 0
    return ELSEWHERE.includes(type) ? 2 : 1
  }
  return all.toSorted((a, b) => rank(a) - rank(b))
}

export function clustersOfType(config: Config, wanted: ClusterKeys['type']): readonly string[] {
  return namedClusters(config).flatMap(([name, { type }]) => (type === wanted ? [name] : []))
}

/** Returns the name of the Launcher cluster that assigns this server's GPUs; undefined if none does. */
export function gpuCluster(config: Config): string | undefined {
  return config.launcher.assign_gpus ? clustersOfType(config, 'local')[0] : undefined
}

/** Two plugins would give the same GPU twice, so further local clusters get none. */
function gpuFlags(config: Config, name: string): readonly string[] {
  const cluster = gpuCluster(config)
  return cluster === undefined ? [] : [`--gpus=${cluster === name ? 'assign' : 'deny'}`]
}

function imageFlags(config: Config): readonly string[] {
  const { images, ides } = dataPaths(config)
  const binds = [
    ...config.images.binds,
    ...(config.teams.directory ? [config.teams.directory] : []),
  ]
  return [
    `--images-directory=${images}`,
    `--ides-directory=${ides}`,
    ...binds.map((path) => `--image-bind=${path}`),
  ]
}

function clusterOptions(
  name: string,
  keys: ClusterKeys,
  host: PluginHost,
): Omit<ClusterOptions, 'isRequired'> {
  const { type, exe, args, config_file, log_level, debug, unprivileged = !host.root } = keys
  const { heartbeat_interval_seconds, request_timeout_seconds, bootstrap_timeout_seconds } = keys
  const { job_expiry_hours, max_message_size, metrics_interval_seconds } = keys
  const { config, local, accountFlags, checkUser } = host
  const flags = positFlags({
    pluginName: name,
    scratchPath: scratchPathOf(config, name, keys),
    serverUser: host.serverUser,
    loggingDirectory: dataPaths(config).log,
    launcherConfigFile: positConfFile(config),
    threadPoolSize: threadPoolSize(),
    heartbeatIntervalSeconds: heartbeat_interval_seconds,
    jobExpiryHours: job_expiry_hours,
    unprivileged,
    debug,
    configFile: config_file,
    maxMessageSize: max_message_size,
    metricsIntervalSeconds: metrics_interval_seconds,
    logLevel: type === 'plugin' ? POSIT_LEVELS[log_level ?? ''] : (log_level ?? config.log.level),
  })
  const places = {
    node: keys.node_path ?? local.command,
    installation: keys.installation_path ?? installationOf(local.before[0] ?? ''),
  }
  const umask = config.launcher.umask === undefined ? [] : [`--umask=${config.launcher.umask}`]
  const batch = (...own: string[]) => ({
    command: local.command,
    args: [
      ...local.before.slice(0, -1),
      type,
      ...flags,
      ...accountFlags,
      ...umask,
      ...own,
      ...args,
    ],
  })
  return {
    name,
    ...{
      local: {
        command: local.command,
        args: [
          ...local.before,
          ...flags,
          ...accountFlags,
          ...local.after,
          ...gpuFlags(config, name),
          ...(host.root ? imageFlags(config) : []),
          ...args,
        ],
      },
      slurm: batch(`--ides-directory=${dataPaths(config).ides}`),
      'grid-engine': { ...batch(), places },
      kubernetes: {
        command: local.command,
        args: [
          ...local.before.slice(0, -1),
          'kubernetes',
          ...flags,
          // Pods become any account, so the Launcher's own one does not limit them.
          ...accountFlags.filter((flag) => !flag.startsWith('--user=') || !isMultiUser(config)),
          ...(config.auth.openid_accounts.includes('shared')
            ? [`--shared-uid=${config.auth.openid_shared_uid}`]
            : []),
          ...args,
        ],
      },
      plugin: { command: exe ?? '', args: [...flags, ...args], checkUser, places, isForeign: true },
    }[type],
    environment: withoutOurs(host.environment),
    heartbeatInterval: heartbeat_interval_seconds * 1000,
    requestTimeout: request_timeout_seconds * 1000,
    bootstrapTimeout: bootstrap_timeout_seconds * 1000,
    maxMessageBytes: max_message_size,
  }
}

function threadPoolSize(): number {
  return Math.max(4, availableParallelism())
}

/** Removes our own variables, which may contain the database's URL. */
function withoutOurs(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const others = Object.entries(environment).filter(([name]) => !name.startsWith('ATELIER_'))
  return Object.fromEntries(others)
}
