/** The Launcher's settings that plugins may need. */
interface PositConf {
  readonly serverUser: string
  readonly unprivileged: boolean
  readonly threadPoolSize: number
  readonly loggingDirectory: string
  readonly clusters: readonly {
    readonly name: string
    readonly type: 'local' | 'slurm' | 'plugin'
    readonly exe: string
    readonly configFile?: string | undefined
  }[]
}

/** Returns the Launcher's configuration in the format of Posit's launcher.conf, for plugins that read this file. */
export function positConf(conf: PositConf): string {
  const { serverUser, unprivileged, threadPoolSize, loggingDirectory, clusters } = conf
  const server = section('server', {
    'server-user': serverUser,
    'authorization-enabled': 1,
    'thread-pool-size': threadPoolSize,
    'logging-dir': loggingDirectory,
    unprivileged: Number(unprivileged),
  })
  const each = clusters.map(({ name, type, exe, configFile }) =>
    section('cluster', {
      name,
      type: { local: 'Local', slurm: 'Slurm', plugin: 'Plugin' }[type],
      exe,
      'config-file': configFile,
    }),
  )
  return ['# Created by atelier launcher at each start.', server, ...each].join('\n\n') + '\n'
}

function section(
  name: string,
  values: Readonly<Record<string, string | number | undefined>>,
): string {
  const lines = Object.entries(values).flatMap(([key, value]) =>
    // Removes line breaks, because each line is a separate setting.
    value === undefined ? [] : [`${key}=${String(value).replaceAll(/[\r\n]+/g, ' ')}`],
  )
  return [`[${name}]`, ...lines].join('\n')
}

interface PositFlags {
  readonly pluginName: string
  readonly scratchPath: string
  readonly serverUser: string
  readonly loggingDirectory: string
  readonly launcherConfigFile: string
  readonly threadPoolSize: number
  readonly heartbeatIntervalSeconds: number
  readonly jobExpiryHours: number
  readonly unprivileged: boolean
  readonly debug: boolean
  readonly configFile?: string | undefined
  readonly maxMessageSize?: number | undefined
  readonly metricsIntervalSeconds?: number | undefined
  readonly logLevel?: string | undefined
}

/**
 * Returns the command line of a plugin. Posit's C++ SDK (options/Options.cpp) and Go SDK (launcher.DefaultOptions) both
 * exit on unknown flags. Each knows only some of the last four, so these appear only if they are configured. Booleans
 * are 1 and 0, which both SDKs accept.
 */
export function positFlags(flags: PositFlags): string[] {
  const all: Readonly<Record<string, string | number | boolean | undefined>> = {
    'enable-debug-logging': flags.debug,
    'heartbeat-interval-seconds': flags.heartbeatIntervalSeconds,
    'job-expiry-hours': flags.jobExpiryHours,
    'launcher-config-file': flags.launcherConfigFile,
    'logging-dir': flags.loggingDirectory,
    'plugin-name': flags.pluginName,
    'scratch-path': flags.scratchPath,
    'server-user': flags.serverUser,
    'thread-pool-size': flags.threadPoolSize,
    unprivileged: flags.unprivileged,
    'config-file': flags.configFile,
    'max-message-size': flags.maxMessageSize,
    'plugin-metrics-interval-seconds': flags.metricsIntervalSeconds,
    'log-level': flags.logLevel,
  }
  return Object.entries(all).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${typeof value === 'boolean' ? Number(value) : value}`],
  )
}
