import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AppCodes, AppCookie, AppSite } from '../auth/app-passes.ts'
import { comesFromUs } from '../auth/clients.ts'
import { AtelierError } from '../errors.ts'
import type { Client } from '../nodes/peers/sealed-hops.ts'
import { redirectResponse, sendResponse } from './proxy/error-responses.ts'

/** Where a one-time code signs the browser in at an app's own address. Apps get no such requests. */
export const SIGN_IN_PATH = '/.atelier/sign-in'

export interface AppSignInDeps {
  readonly clientOf: (request: IncomingMessage) => Client
  readonly cookie: Pick<AppCookie, 'open' | 'seal'>
  readonly codes: Pick<AppCodes, 'create' | 'redeem'>
  /** Returns the address of Atelier for browsers, if it is known. */
  readonly publicUrl: () => string | undefined
}

/** Signs the browser in at the app's address with a one-time code. */
export async function signInAtApp(
  { clientOf, codes, cookie }: AppSignInDeps,
  app: AppSite,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!comesFromUs(request, 'request')) throw new AtelierError('SESSION_NOT_FOUND')
  const { scheme } = clientOf(request)
  const address = `${scheme}://${request.headers.host}`
  const code = new URL(request.url ?? '', address).searchParams.get('code') ?? ''
  const redeemed = await codes.redeem(code, app)
  // After an invalid code, the app's address asks for a new one if the browser has no cookie.
  const answer = redirectResponse(302, address + (redeemed?.path ?? '/'))
  if (redeemed?.isValid !== true) return sendResponse(request, response, answer)
  const headers = {
    ...answer.headers,
    'set-cookie': cookie.seal(app, redeemed.pass, scheme === 'https'),
  }
  sendResponse(request, response, { ...answer, headers })
}

/** Returns the address of Atelier that the browser uses, for a request to the app's address. Undefined if it is not known. */
export function homeOfApp(
  { clientOf, cookie, publicUrl }: AppSignInDeps,
  app: AppSite,
  request: IncomingMessage,
): string | undefined {
  const { headers } = request
  const pass = cookie.open(headers, app, clientOf(request).scheme === 'https')
  if (pass !== undefined) return pass.home
  const { hostname, port } = new URL(`http://${headers.host}`)
  // "npm start" prints this address.
  return hostname.endsWith('.localhost') ? new URL(`http://127.0.0.1:${port}`).origin : publicUrl()
}
