// Without root, the tests cannot create accounts, so their sessions and jobs run as the user of the tests. They must not
// read or change that user's real home directory.
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Creates an empty home directory, which is removed at exit. Returns the variables with which programs find it. */
export function temporaryHome(path) {
  const folder = mkdtempSync(join(tmpdir(), 'atelier-'))
  const [bin, home] = ['bin', 'home'].map((name) => join(folder, name))
  for (const each of [bin, home]) mkdirSync(each)
  copyFileSync(new URL('getent.sh', import.meta.url), join(bin, 'getent'))
  process.on('exit', () => {
    // Tests leave folders without write permission.
    spawnSync('chmod', ['-R', 'u+rwX', folder])
    spawnSync('rm', ['-rf', folder])
  })
  return { HOME: home, PATH: `${bin}:${path}` }
}
