import { request } from 'undici'
import type { ApiUser } from '../../fixtures/api.ts'

/** The address of JupyterLab's main script in its page. */
export const LAB_SCRIPT = /src="([^"]+\/main\.[^"]+)"/

/** Requests a page as a browser does, and returns the address that `script` captures. `fetch` would set Sec-Fetch-Mode. */
export async function scriptOfPage(user: ApiUser, path: string, script: RegExp): Promise<string> {
  const headers = { cookie: user.cookie, accept: 'text/html' }
  const { body } = await request(user.address + path, { headers })
  return script.exec(await body.text())?.[1] ?? ''
}
