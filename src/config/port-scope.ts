import type { Config } from './schema.ts'
import { isMultiUser } from './session-users.ts'

/** Returns which ports the Launcher closes to other accounts: `launcher.private_ports`, or its default. */
export function portScope(config: Config): 'none' | 'apps' | 'all' {
  return config.launcher.private_ports ?? (isMultiUser(config) ? 'all' : 'apps')
}
