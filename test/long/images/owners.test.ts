import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { jobCommand, PLAIN_LOGIN } from '../../../src/launcher/plugins/local/job-command.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'

const NOBODY = 65_534

/** Runs its arguments with a /dev of their own, and lists all that the image sees before and afterwards. */
const WITH_OWN_DEVICES = `
mount -t tmpfs -o mode=755 tmpfs /dev
mknod -m 666 /dev/null c 1 3
mknod -m 666 /dev/zero c 1 5
for name in bin lib lib64; do [ ! -e /$name ] || ln -s usr/$name store/rootfs/$name; done
# The job creates the user's personal libraries in .local.
list() { find /dev home store -name .local -prune -o -printf '%p %U %G %m\\n' | sort; }
list >before
"$@" </dev/null 2>/dev/zero
list >after`

t.test('a job in an image changes no owner and no mode', async (t) => {
  const cwd = await dataDirectory(t)
  const [directory, home, folder] = [join(cwd, 'job'), join(cwd, 'home'), join(cwd, 'store')]
  for (const path of [directory, home, join(folder, 'rootfs')])
    mkdirSync(path, { recursive: true, mode: 0o755 })
  chownSync(home, NOBODY, NOBODY)
  const { exe, args, environment, runtimeConfig } = jobCommand({
    directory,
    account: { name: 'nobody', uid: NOBODY, gid: NOBODY, home, shell: '/bin/sh' },
    become: true,
    login: PLAIN_LOGIN,
    workingDirectory: home,
    drain: 'plain',
    command: {
      exe: '/bin/sh',
      args: ['-c', 'id -u; readlink /proc/self/fd/0'],
      environment: { ATELIER_DIRECTORY: home },
    },
    image: {
      name: 'tools',
      folder,
      runtime: 'crun',
      variables: { PATH: '/usr/bin' },
      paths: ['/dev', '/proc', '/sys', '/usr', home],
      driverFiles: [],
    },
  })
  writeFileSync(join(directory, 'config.json'), JSON.stringify(runtimeConfig))
  const script = ['sh', '-ec', WITH_OWN_DEVICES, 'sh', exe, ...args]
  const options = { cwd, env: environment, extendEnv: false }
  const { stdout } = await execa('unshare', ['--mount', ...script], options)
  t.equal(stdout, `${NOBODY}\n/dev/null`)
  t.equal(readFileSync(join(cwd, 'after'), 'utf8'), readFileSync(join(cwd, 'before'), 'utf8'))
})
