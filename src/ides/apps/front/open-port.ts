import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { AppAddress, type AppEndpoints } from './app-address.ts'
import { type FrontSettings, SIGN_IN_PATH } from './protocol.ts'

const ANSWER_MS = 30_000
const MAX_REDIRECTS = 5

/** Asks for the page of an app at its port without the secret, as another account could. Returns whether the app answers. */
export async function respondsWithoutSecret(
  place: AppEndpoints,
  { prefix, secretHeader }: Pick<FrontSettings, 'prefix' | 'secretHeader'>,
): Promise<boolean> {
  const address = new AppAddress({ ...place, socket: '' })
  const signal = AbortSignal.timeout(ANSWER_MS)
  let url = new URL(`http://127.0.0.1:${place.port}${prefix}/`)
  try {
    for (let redirects = 0; redirects < MAX_REDIRECTS; redirects++) {
      const socket = await address.connect()
      const options = { createConnection: () => socket, signal }
      const { pathname, search } = url
      const headers = { host: `127.0.0.1:${place.port}` }
      const sent = get({ ...options, path: pathname + search, headers }).on('error', () => {})
      const [answer] = (await once(sent, 'response')) as [IncomingMessage]
      sent.destroy()
      const { statusCode: status = 0 } = answer
      if (status === 401 || status === 403) return false
      // Without a secret, another error only says that the app has no such page.
      if (answer.headers.location === undefined) return status < 400 || secretHeader === undefined
      url = new URL(answer.headers.location, url)
      if (SIGN_IN_PATH.test(url.pathname.replace(prefix, ''))) return false
    }
    return true
  } catch {
    // A refusal is quick, so a slow app is working on the page.
    return signal.aborted
  }
}
