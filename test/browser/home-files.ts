import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Test } from 'tap'
import type { ApiUser } from '../fixtures/api.ts'

/** A folder with scripts in the home directory of the account that runs the jobs. */
interface HomeFiles {
  readonly folder: string
  /** The name of the folder. */
  readonly name: string
}

/** Creates the folder until the test ends. `hello.sh` prints its arguments, and `wait.sh` never ends. */
export async function makeHomeFiles(t: Test, user: ApiUser): Promise<HomeFiles> {
  const home = (await user.request<{ path: string }>('GET', '/api/v1/files')).body.path
  const folder = await mkdtemp(join(home, 'browser-'))
  await chmod(folder, 0o755)
  t.teardown(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }))
  const write = async (name: string, text: string): Promise<void> => {
    await writeFile(join(folder, name), text)
    await chmod(join(folder, name), 0o755)
  }
  await write('hello.sh', 'for each in "$@"; do echo "hello $each"; done\n')
  await write('wait.sh', 'echo waiting\nwhile :; do sleep 1; done\n')
  await write('notes.txt', 'nothing to run\n')
  return { folder, name: basename(folder) }
}
