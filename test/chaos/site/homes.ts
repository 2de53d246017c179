import { spawn } from 'node:child_process'
import { chmod, copyFile, mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { until } from '../../fixtures/until.ts'

/** Far from the accounts of the machine and of tests, which end all processes of their uid. */
const FIRST_UID = 59_001

/** The home of a user. A FUSE program serves it, so the home stalls while that program is paused. */
export interface Home {
  readonly path: string
  readonly pid: number | undefined
}

/** Creates accounts in the run's own /etc, each with a home below `root` that contains job.sh. */
export async function makeHomes(
  root: string,
  users: readonly string[],
): Promise<ReadonlyMap<string, Home>> {
  const homes = new Map<string, Home>()
  for (const [at, user] of users.entries()) {
    const [path, stored] = [join(root, 'home', user), join(root, 'stored', user)]
    for (const folder of [path, stored]) await mkdir(folder, { recursive: true })
    // The machine may have an account of this name.
    await execa(
      'sed',
      ['-i', `/^${user}:/d`, '/etc/passwd', '/etc/shadow', '/etc/group', '/etc/gshadow'],
      {
        reject: false,
      },
    )
    const account = ['--uid', String(FIRST_UID + at), '--home-dir', path, '--shell', '/bin/bash']
    await execa('useradd', ['--no-log-init', '--no-create-home', '--user-group', ...account, user])
    await copyFile(new URL('job.sh', import.meta.url), join(stored, 'job.sh'))
    await execa('chown', ['-R', `${user}:`, stored])
    await chmod(stored, 0o700)
    // Without caches, each access asks the program.
    const options = 'attr_timeout=0,entry_timeout=0'
    const { pid } = spawn('bindfs', ['-f', '-o', options, stored, path], { stdio: 'inherit' })
    await until(async () => (await readFile('/proc/mounts', 'utf8')).includes(` ${path} `))
    homes.set(user, { path, pid })
  }
  return homes
}
