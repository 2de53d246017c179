import { OPERATOR } from '../auth/users/operator.ts'
import { BY_OPERATOR } from '../auth/users/user.ts'
import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { connectDatabase } from '../database/connect.ts'
import { ownAccount, recordCommand } from '../database/stores/audit/audit-store.ts'
import { SIGN_IN_LINK_MS, SignInLinks } from '../database/stores/auth/sign-in-links.ts'
import { ownCommand } from '../system/own-command.ts'
import { isStarted } from './data-lock.ts'
import { localInstance } from './local-instance.ts'
import { publicAddress } from './public-address.ts'

/**
 * Returns a URL that signs in once and then opens `next`, a path of this server. The token is in the fragment, which
 * browsers do not send, so it appears in no log.
 */
export function signInAddress(address: string, token: string, next?: string): string {
  const query = next === undefined ? '' : `?next=${encodeURIComponent(next)}`
  return `${address}/sign-in${query}#${token}`
}

/**
 * Creates a one-time link to the Atelier of this data directory, which opens `next`. It signs in `user`, else the user
 * whose sessions run there. Throws like `newSignInToken`.
 */
export async function newSignInLink(
  config: Config,
  log: Log,
  { next, user }: { readonly next?: string; readonly user?: string | undefined } = {},
): Promise<string> {
  const { address, token } = await newSignInToken(config, log, SIGN_IN_LINK_MS, {
    named: user,
    isForUser: true,
  })
  return signInAddress(publicAddress(config, address), token, next)
}

/**
 * Creates a token that signs in once within `lifetimeMs`, and returns it with the address of the Atelier of this data
 * directory. `user` is passed to `localInstance`. If it names another person, the sign-in is root's, unless that person
 * gets the token (`isForUser`). Throws if Atelier is not running.
 */
export async function newSignInToken(
  config: Config,
  log: Log,
  lifetimeMs: number,
  user: Parameters<typeof localInstance>[1] & { readonly isForUser?: true } = {},
): Promise<{ readonly address: string; readonly token: string }> {
  const { address, databaseUrl, user: name, kind } = localInstance(config, user)
  const isOwn =
    user.isForUser ?? [undefined, OPERATOR, user.otherwise, ownAccount()].includes(user.named)
  try {
    const database = await connectDatabase({
      source: databaseUrl,
      applicationName: 'atelier sign-in',
      log,
    })
    const token = await new SignInLinks({ database }).create(
      name,
      lifetimeMs,
      isOwn ? '' : BY_OPERATOR,
    )
    const details = { validSeconds: lifetimeMs / 1000 }
    await recordCommand(database, { action: 'sign-in.link-created', user: name, details })
    await database.close()
    return { address, token }
  } catch (error) {
    if (!(error instanceof AtelierError) || kind === 'configured') throw error
    if (await isStarted(config)) {
      throw new AtelierError(
        'DATABASE_UNAVAILABLE',
        `Atelier runs on ${config.data.directory}, but its database does not answer. To find the cause, run: ${ownCommand('doctor')}`,
        { cause: error },
      )
    }
    throw new Error(
      `Atelier is not running on ${config.data.directory}. Start it with: ${ownCommand('start')}`,
      {
        cause: error,
      },
    )
  }
}
