import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const BUILD = fileURLToPath(new URL('../../../bench/build-earlier.sh', import.meta.url))

/** Returns the built checkout with which this one is compared: that in BENCH_EARLIER, or else the last release. */
export function earlierCheckout(): string {
  return (
    process.env['BENCH_EARLIER'] ??
    execFileSync('bash', [BUILD], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim()
  )
}
