import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export type PackageManager = 'apt-get' | 'dnf'

/** The packages of Red Hat 9 for those of Debian, where the names differ. Its python3 is 3.9, which only runs an older Jupyter. */
const RED_HAT: Readonly<Record<string, string>> = {
  'g++': 'gcc-c++',
  'krb5-user': 'krb5-workstation',
  'python3-venv': 'python3.12',
  'slurm-client': 'slurm',
  'tigervnc-standalone-server': 'tigervnc-server-minimal',
  xauth: 'xorg-x11-xauth',
}

/** Returns the first package manager in a list of folders like $PATH. In one folder apt wins, because Debian also offers dnf. */
export function packageManager(path = '/usr/bin'): PackageManager | undefined {
  for (const folder of path.split(delimiter)) {
    const found = (['apt-get', 'dnf'] as const).find((name) => existsSync(join(folder, name)))
    if (found !== undefined) return found
  }
  return undefined
}

/** Translates the names of Debian packages for a package manager. */
export function packageNames(names: readonly string[], manager: PackageManager): readonly string[] {
  return manager === 'dnf' ? names.map((name) => RED_HAT[name] ?? name) : names
}

/** Returns the command that installs these Debian packages, or their counterparts on this system. `words` may include `-y`. */
export function packageCommand(words: readonly string[], path?: string): string {
  const manager = packageManager(path) ?? 'apt-get'
  return [manager, 'install', ...packageNames(words, manager)].join(' ')
}
