import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'

/** Returns an `ides.directory` with links to a shared installation, whose entries are links too. No image shows /srv. */
export function linkIdes(t: Test): string {
  const folder = mkdtempSync('/srv/atelier-test-')
  t.teardown(() => rmSync(folder, { recursive: true }))
  chmodSync(folder, 0o755)
  const [own, shared] = [join(folder, 'own'), join(folder, 'shared')]
  for (const directory of [own, shared]) mkdirSync(directory, { mode: 0o755 })
  for (const name of ['jupyter', 'vscode', 'vscode-extensions', 'rstudio']) {
    symlinkSync(join(TEST_CACHE, 'ides', name), join(shared, name))
    symlinkSync(join(shared, name), join(own, name))
  }
  return own
}
