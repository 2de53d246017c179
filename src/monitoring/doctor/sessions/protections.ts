import type { BuiltInIde } from '../../../config/ide-names.ts'
import { jupyterProtections } from '../../../ides/jupyter/jupyter-protections.ts'
import { describeMissing, type Protections, type Reader } from '../../../ides/protections.ts'
import { rstudioProtections } from '../../../ides/rstudio/rstudio-protections.ts'
import { vscodeProtections } from '../../../ides/vscode/vscode-protections.ts'
import type { Browser } from './browser.ts'

/** A folder that all accounts can change. Unlike /tmp, users hardly ever trust it. */
const SHARED_FOLDER = '/dev/shm'

const CHECKS: Readonly<Record<BuiltInIde, (read: Reader) => Promise<Protections>>> = {
  jupyterlab: (read) => checkJupyter(read, '/lab'),
  'jupyter-notebook': (read) => checkJupyter(read, '/tree'),
  vscode: (read) => vscodeProtections(read, SHARED_FOLDER),
  rstudio: rstudioProtections,
}

/** Returns a sentence about the protections that the session at `url` lacks, if there are any. */
export async function missingProtections(
  ide: BuiltInIde,
  browser: Pick<Browser, 'send'>,
  url: string,
): Promise<string | undefined> {
  return describeMissing(await CHECKS[ide](sessionReader(browser, url)))
}

/** Returns a function that reads the paths of the session at `url`. */
export function sessionReader(browser: Pick<Browser, 'send'>, url: string): Reader {
  return async (path) => {
    const { status, body } = await browser.send('GET', url + path.slice(1))
    return status === 200 ? body : undefined
  }
}

async function checkJupyter(read: Reader, path: string): Promise<Protections> {
  const page = await read(path)
  // Notebook 6 has other pages, and gets no changes.
  return page?.includes('id="jupyter-config-data"') ? jupyterProtections(read, page) : {}
}
