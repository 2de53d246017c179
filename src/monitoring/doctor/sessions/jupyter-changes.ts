import { z } from 'zod'
import type { BuiltInIde } from '../../../config/ide-names.ts'
import type { Browser } from './browser.ts'

const PAGES: Partial<Record<BuiltInIde, string>> = { jupyterlab: 'lab', 'jupyter-notebook': 'tree' }

/** Requests of a page that pass through changes of Atelier. A change may fail only when it is used. */
const REQUESTS = ['lab/api/settings', 'api/kernelspecs', 'lsp/status']

const reasonsByChange = z.record(z.string(), z.string())

/** Returns a sentence about the changes (atelier_jupyter/server.py) that a session's Jupyter runs without, if there are any. */
export async function leftOutChanges(
  ide: BuiltInIde,
  browser: Pick<Browser, 'ask'>,
  { url, keepsOutput }: { readonly url: string; readonly keepsOutput: boolean },
): Promise<string | undefined> {
  const page = PAGES[ide]
  if (page === undefined) return undefined
  const get = (path: string) => browser.ask('GET', url + path)
  // Notebook 6 has other pages, and gets no changes.
  if (!(await get(page)).body.includes('id="jupyter-config-data"')) return undefined
  await Promise.all(REQUESTS.map(get))
  const { status, body } = await get('api/atelier/left-out')
  if (status !== 200) return "It runs without Atelier's server extension."
  const names = Object.keys(reasonsByChange.parse(JSON.parse(body)))
  if (keepsOutput && (await get('api/atelier/stuck')).status !== 200) names.push('kept output')
  if (names.length === 0) return undefined
  return `It runs without these changes of Atelier, which do not fit its version or extensions: ${names.join(', ')}.`
}
