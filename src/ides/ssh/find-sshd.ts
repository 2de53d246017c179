import { existsSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'

const SYSTEM_FOLDERS = ['/usr/sbin', '/usr/local/sbin']
/** Relative to the folder of sshd: in Debian, Red Hat, Alpine, SUSE, and in conda-forge or a build from source. */
const SFTP_FOLDERS = ['lib/openssh', 'libexec/openssh', 'lib/ssh', 'libexec/ssh', 'libexec']

export const SSHD_ADVICE =
  'An administrator can install the package openssh-server, whose service need not run. Users can install the conda package openssh into the environment of their session.'

export interface Sshd {
  readonly sshd: string
  readonly sftpServer: string | undefined
}

/** Finds the system's sshd, or else one in the folders of `path`. */
export function findSshd(path = ''): Sshd | undefined {
  const folders = [...SYSTEM_FOLDERS, ...path.split(':').filter((each) => isAbsolute(each))]
  const sshd = folders.map((folder) => join(folder, 'sshd')).find((file) => existsSync(file))
  if (sshd === undefined) return undefined
  const servers = SFTP_FOLDERS.map((folder) => join(dirname(sshd), '..', folder, 'sftp-server'))
  return { sshd, sftpServer: servers.find((file) => existsSync(file)) }
}

/** sshd gives each terminal to the group tty, which a user can only do if the terminal already has that group. */
export const TERMINAL_ADVICE =
  'Terminals over SSH need /dev/pts with the group tty. An administrator can run: mount -o remount,gid=5,mode=620 /dev/pts'
