import type { Readable } from 'node:stream'
import { createLog } from '../../log.ts'
import type { CliContext } from '../context.ts'
import type { PluginFlags } from './plugin-flags.ts'

/** Returns what every plugin needs to run. A stop signal ends its input, as the exit of the Launcher does. */
export function pluginDeps(context: CliContext, type: string, flags: PluginFlags) {
  const { stdin, stdout } = context
  const signal = context.stopSignal()
  signal.addEventListener('abort', () => stdin.destroy())
  return {
    stdin: requestsUntil(signal, stdin),
    stdout,
    log: createLog(flags.enableDebugLogging ? 'debug' : flags.logLevel, `plugin ${type}`),
    pluginName: flags.pluginName,
    minimumUid: flags.minimumUid,
    serverUser: flags.serverUser,
    jobExpiryHours: flags.jobExpiryHours,
    configFile: flags.configFile,
    metricsIntervalSeconds: flags.pluginMetricsIntervalSeconds,
    maxMessageBytes: flags.maxMessageSize,
  }
}

/** Yields the data of a stream, and ends without an error if `signal` destroys the stream. */
async function* requestsUntil(signal: AbortSignal, stdin: Readable): AsyncGenerator<Buffer> {
  try {
    yield* stdin
  } catch (error) {
    if (!signal.aborted) throw error
  }
}
