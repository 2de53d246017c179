import { version } from 'node:process'
import { ok, warning, type Check } from '../check.ts'

/** The oldest major version of Node.js that Atelier supports. */
const OLDEST_SUPPORTED = 26

export const nodeVersion: Check = {
  name: 'node-version',
  area: 'server',
  looksAt: 'the version of Node.js',
  async run() {
    const major = Number(/^v(\d+)/.exec(version)?.[1])
    if (major >= OLDEST_SUPPORTED) return ok(`Node.js is ${version}.`)
    return warning(
      `Atelier does not support Node.js ${version}.`,
      `Install Node.js ${OLDEST_SUPPORTED} or newer, and restart Atelier.`,
    )
  },
}
