import { basename, relative } from 'node:path'
import type { Account } from '../../../../system/accounts/accounts.ts'

/** Where an image shows all files of the server, for container-python.sh. hidden-path.sh has this path too. */
export const HOST_ROOT = '/.atelier-host'
/** Where an image shows the server's libraries and programs for GPUs. */
export const GPU_DRIVER = '/.atelier-gpu'

/** The paths of the server that each image shows in place of its own, if the server has them. */
export const SERVER_PATHS: readonly string[] = [
  '/dev',
  '/proc',
  '/sys',
  '/run',
  '/tmp',
  '/var/tmp',
  '/home',
  '/etc/hosts',
  '/etc/resolv.conf',
  '/etc/krb5.conf',
]

/** The shell commands that read the variables of enter-image.sh. */
export const READ_VARIABLES = 'eval "$(cat <&4)"; exec 4<&-; '

interface RuntimeRequest {
  /** The job's directory. */
  readonly directory: string
  readonly account: Pick<Account, 'uid' | 'gid'>
  /** The program of the image, and its arguments. */
  readonly args: readonly string[]
  /** The paths of the server that the job sees. */
  readonly paths: readonly string[]
  /** The files of the server's driver for GPUs. */
  readonly driverFiles: readonly string[]
}

/**
 * Returns the config.json of an OCI runtime (https://github.com/opencontainers/runtime-spec). With only a mount namespace, the
 * job keeps the cgroups, limits, network and process ids of the server, so the plugin manages it like any other.
 */
export function runtimeConfig(request: RuntimeRequest): object {
  const { directory, account, args, paths, driverFiles } = request
  const own = `${directory}/image`
  return {
    ociVersion: '1.0.2',
    root: { path: `${own}/root`, readonly: true },
    process: {
      user: { uid: account.uid, gid: account.gid },
      args,
      env: ['PATH=/usr/local/bin:/usr/bin:/bin'],
      cwd: '/',
      capabilities: { bounding: [], effective: [], inheritable: [], permitted: [], ambient: [] },
      noNewPrivileges: true,
    },
    mounts: [
      ...outermost(paths).map((path) => bind(path, path)),
      bind('/', HOST_ROOT),
      bind(`${own}/passwd`, '/etc/passwd'),
      bind(`${own}/group`, '/etc/group'),
      ...driverFiles.map((file) => bind(file, `${GPU_DRIVER}/${basename(file)}`)),
    ],
    // PAM may have added groups, which only the starting process knows.
    annotations: { 'run.oci.keep_original_groups': '1' },
    linux: { rootfsPropagation: 'rslave', namespaces: [{ type: 'mount' }] },
  }
}

/** With `rslave`, the job also sees later mounts, such as those of autofs. */
function bind(source: string, destination: string): object {
  return { type: 'bind', source, destination, options: ['rbind', 'rslave'] }
}

/** Drops the paths below others. With root squash, root may not even be able to reach them. */
export function outermost(paths: readonly string[]): readonly string[] {
  const isBelow = (path: string, other: string) => !/^\.\.(\/|$)/.test(relative(other, path))
  return paths.filter((path, index) =>
    paths.every(
      (other, at) => at === index || !isBelow(path, other) || (isBelow(other, path) && at > index),
    ),
  )
}
