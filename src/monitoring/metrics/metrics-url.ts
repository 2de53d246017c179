import { isIPv6 } from 'node:net'
import type { Config } from '../../config.ts'
import { isLoopback } from '../../nodes/own-addresses.ts'

interface Listening {
  /** The URL at which other nodes reach it. */
  readonly nodeUrl: string
  readonly port: number
  /** The port from metrics.port; undefined if not configured. */
  readonly metricsPort: number | undefined
}

/**
 * Returns the URL at which Prometheus can read this node's metrics, without a path; undefined if it
 * cannot. That is the case without a metrics port or token, and in a cluster for a loopback
 * address, where every reader would find its own node instead.
 */
export function metricsUrl(
  config: Pick<Config, 'metrics' | 'server' | 'cluster'>,
  { nodeUrl, port, metricsPort }: Listening,
): string | undefined {
  const { host, token } = config.metrics
  const reached = new URL(nodeUrl).hostname
  if (metricsPort !== undefined) {
    if (config.cluster.enabled && isLoopback(host) && !isLoopback(reached)) return undefined
    const isEverywhere = host === '0.0.0.0' || host === '::'
    const own = isIPv6(host) ? `[${host}]` : host
    return `http://${isEverywhere ? reached : own}:${metricsPort}`
  }
  const scheme = config.server.certificate_file === undefined ? 'http' : 'https'
  return token === undefined ? undefined : `${scheme}://${reached}:${port}`
}
