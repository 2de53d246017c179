import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { systemCode } from '../../src/errors.ts'
import { ownTrackingCgroup } from '../../src/launcher/plugins/local/cgroup-paths.ts'
import { cgroupOfScratch } from '../../src/launcher/plugins/local/tracking-cgroups.ts'
import { SERVERS } from './load-plan.ts'

/** The account of nodes and Postgres. Like those of the users, it exists only in the private machine. */
export const SERVICE_ACCOUNT = {
  name: 'atelier',
  uid: 900,
  gid: 900,
  home: '/',
  shell: '/bin/false',
}
const FIRST_UID = 200_000
/** How long killed processes may take to leave their cgroups, in ms. */
const EXIT_MS = 60_000

/** Runs a command as the first process of a new pid namespace. If it ends, the kernel kills all processes in there. */
export const OWN_PROCESSES = ['unshare', '--pid', '--fork', '--kill-child', '--mount-proc'] as const

/** Returns the path of a file of this folder that the compiler does not copy. */
export function sourceFile(name: string): string {
  return fileURLToPath(new URL(`../../../bench/many-sessions/${name}`, import.meta.url))
}

/**
 * Creates the files of a private machine in `directory`, and returns the words that run a command there. It has its own
 * processes, network and accounts, so the benchmark changes nothing outside and can reach nothing outside.
 */
export function privateMachine(
  directory: string,
  users: readonly string[],
): readonly [string, ...string[]] {
  const [etc, bin] = [join(directory, 'etc'), join(directory, 'bin')]
  for (const folder of [etc, bin, join(directory, 'home')]) mkdirSync(folder)
  copyFileSync(sourceFile('plain-ide.pl'), join(bin, 'plain-ide.pl'))
  copyFileSync(sourceFile('short-start.sh'), join(bin, 'setpriv'))
  for (const path of [
    directory,
    etc,
    bin,
    join(directory, 'home'),
    join(bin, 'plain-ide.pl'),
    join(bin, 'setpriv'),
  ]) {
    chmodSync(path, 0o755)
  }
  const people = users.map((name, index) => {
    const [uid, home] = [FIRST_UID + index, join(directory, 'home', name)]
    mkdirSync(home, { recursive: true })
    chownSync(home, uid, uid)
    chmodSync(home, 0o700)
    return { name, uid, gid: uid, home, shell: '/bin/bash' }
  })
  const root = { name: 'root', uid: 0, gid: 0, home: '/root', shell: '/bin/sh' }
  const accounts = [root, SERVICE_ACCOUNT, ...people]
  const write = (file: string, lines: readonly string[]) =>
    writeFileSync(join(etc, file), `${lines.join('\n')}\n`, { mode: 0o644 })
  write(
    'passwd',
    accounts.map(({ name, uid, gid, home, shell }) => `${name}:x:${uid}:${gid}::${home}:${shell}`),
  )
  // Without such a line, pam_unix starts a program for each account.
  write(
    'shadow',
    accounts.map(({ name }) => `${name}:*:20000::::::`),
  )
  write(
    'group',
    accounts.map(({ name, gid }) => `${name}:x:${gid}:`),
  )
  return [...OWN_PROCESSES, '--net', 'sh', sourceFile('private-machine.sh'), directory]
}

/** Removes the cgroups of the killed sessions, which no namespace contains. Runs synchronously, also at the exit. */
export function removeCgroups(directory: string): void {
  const place = ownTrackingCgroup()
  if (place === undefined) return
  const deadline = performance.now() + EXIT_MS
  const remove = (folder: string): void => {
    try {
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        if (entry.isDirectory()) remove(join(folder, entry.name))
      }
      rmdirSync(folder)
    } catch (error) {
      if (systemCode(error) !== 'EBUSY' || performance.now() > deadline) return
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
      remove(folder)
    }
  }
  for (const server of SERVERS) {
    remove(join(place.folder, cgroupOfScratch(join(directory, server, 'jobs'))))
  }
}
