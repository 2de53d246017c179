import { readFileSync, statSync } from 'node:fs'
import type { Config } from '../../config.ts'
import { closeToOthers, letNodeRead } from '../../system/files/secret-access.ts'
import { Misconfigured } from './failures.ts'

/** Reads the client secret, if the client has one. Throws `Misconfigured`. */
export function clientSecret(config: Pick<Config, 'auth' | 'node'>): string | undefined {
  const { node } = config
  const file = config.auth.openid_client_secret_file
  if (file === undefined) return undefined
  let secret: string
  try {
    if ((statSync(file).mode & 0o007) !== 0) {
      const fix = closeToOthers(file, node.user)
      throw new Misconfigured(`Every user of this server can read ${file}. To fix this: ${fix}`)
    }
    secret = readFileSync(file, 'utf8').trim()
  } catch (error) {
    if (error instanceof Misconfigured) throw error
    const fix = `To let the node read it: ${letNodeRead(file, node.user)}`
    throw new Misconfigured(`The node cannot read ${file}. ${fix}`, { cause: error })
  }
  if (secret === '') throw new Misconfigured(`${file} is empty. Write the client secret into it.`)
  return secret
}
