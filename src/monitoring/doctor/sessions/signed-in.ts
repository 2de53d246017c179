import { newSignInToken } from '../../../supervisor/sign-in-link.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { Browser } from './browser.ts'

const TOKEN_MS = 60_000

/**
 * Returns a browser that is signed in at this server's own node as the user to check. Throws a CheckSkipped if no node is
 * running, or if there is no user to check.
 */
export async function signedIn(context: DoctorContext): Promise<Browser> {
  if ((await context.life()) !== 'runs') throw new CheckSkipped('No node is running here.')
  const { config, log, user: named } = context
  if (named === undefined)
    throw new CheckSkipped('No account to start sessions for: use --user NAME.')
  const { address, token } = await newSignInToken(config, log, TOKEN_MS, { named })
  return signInWith(new Browser({ address }), token)
}

/** Signs a browser in with the token of a one-time link, and follows redirects to another address. Throws if that fails. */
async function signInWith(browser: Browser, token: string): Promise<Browser> {
  const { status, headers, body } = await browser.send('POST', '/api/v1/sign-in', { token })
  // In single-node mode, the other nodes redirect browsers to the node that serves them.
  if (status === 307 && headers.location !== undefined) {
    const there = browser.at(headers.location)
    if (there.address !== browser.address) return signInWith(there, token)
  }
  const cookie = headers['set-cookie']?.[0]?.split(';')[0]
  if (status === 204 && cookie !== undefined) {
    return new Browser({ address: browser.address, cookie })
  }
  throw new Error(
    `Signing in at ${browser.address} failed: ${parseErrorMessage(body) ?? `status ${status}`}`,
  )
}

/** Returns the message of an error from Atelier, or undefined if the response has another source. */
export function parseErrorMessage(body: string): string | undefined {
  return /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(body)?.[1]
}
