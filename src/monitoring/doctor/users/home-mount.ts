import { readFileSync } from 'node:fs'

/** File systems whose data is on other servers. FUSE counts only for the programs that are known for it. */
const REMOTE =
  /^(nfs4?|cifs|smb3|ceph|lustre|gpfs|beegfs|afs|panfs|wekafs|gfs2|ocfs2|autofs|fuse\.(glusterfs|sshfs|ceph-fuse))$/

/** A mounted file system of another server. */
export interface RemoteMount {
  readonly type: string
  readonly source: string
  readonly options: readonly string[]
}

/**
 * Returns the mount that holds `path`, if it belongs to another server. It does not touch the path, which may hang, so
 * the caller must resolve links. `mounts` has the form of /proc/self/mounts.
 */
export function findRemoteMount(
  path: string,
  mounts = readFileSync('/proc/self/mounts', 'utf8'),
): RemoteMount | undefined {
  const unescaped = (field: string) =>
    field.replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
      String.fromCodePoint(Number.parseInt(code, 8)),
    )
  const above = mounts
    .split('\n')
    .map((line) => line.split(' ').map(unescaped))
    .filter(([, point]) => point === '/' || (point && `${path}/`.startsWith(`${point}/`)))
  // Of two mounts at one place, the later one is visible.
  const depth = ([, point = '']: readonly string[]) => point.length
  const [source = '', , type = '', options = ''] =
    above.toSorted((a, b) => depth(a) - depth(b)).at(-1) ?? []
  return REMOTE.test(type) ? { type, source, options: options.split(',') } : undefined
}

/** Returns what can damage users' files with the options of a mount, and its fix. */
export function mountRisk(
  { type, options }: RemoteMount,
  { isCluster }: { readonly isCluster: boolean },
): readonly [says: string, mend: string] | undefined {
  if (!type.startsWith('nfs')) return undefined
  const soft = options.find((option) => option === 'soft' || option === 'softerr')
  if (soft !== undefined) {
    return [
      `With the mount option ${soft}, programs lose data while the file server restarts.`,
      'Mount the home directories with the option hard.',
    ]
  }
  const local = options.find((option) => /^(nolock|local_lock=(all|posix))$/.test(option))
  if (local === undefined || !isCluster) return undefined
  return [
    `With the mount option ${local}, sessions on two servers can damage IPython's history and Jupyter's list of trusted notebooks.`,
    'Mount the home directories with NFS version 4, without nolock and local_lock.',
  ]
}
