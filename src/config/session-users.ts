/** The configuration keys that decide which accounts have sessions. */
interface SessionUsersConfig {
  readonly launcher: { readonly user?: string | undefined }
  readonly auth?: { readonly method: 'link' | 'pam' | 'proxied' | 'openid' | 'saml' } | undefined
}

/** Returns whether each user has sessions with their own account. Otherwise all sessions run as one account. */
export function isMultiUser({ launcher, auth }: SessionUsersConfig): boolean {
  return launcher.user === undefined && auth !== undefined && auth.method !== 'link'
}

/**
 * Returns the account that all sessions run as, or undefined in multi-user mode. Throws if it is missing in single-user
 * mode.
 */
export function singleUser(config: SessionUsersConfig): string | undefined {
  const { user } = config.launcher
  if (user !== undefined || isMultiUser(config)) return user
  throw new Error(
    'launcher.user is not set. Set it to the account that sessions run as, or choose another auth.method.',
  )
}

/**
 * Returns the only account that a Launcher running as `self` starts jobs for, or undefined if it does so for all.
 * Throws like `singleUser`.
 */
export function jobUser(
  config: SessionUsersConfig,
  self: { readonly name: string; readonly root: boolean },
): string | undefined {
  if (self.root) return singleUser(config)
  return config.launcher.user ?? self.name
}
