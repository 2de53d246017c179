import { posix } from 'node:path'
import type { Account } from '../../../system/accounts/accounts.ts'
import { claimName } from './home-volume.ts'
import type { Mount, PodSettings } from './plugin-config.ts'
import { patchedPaths } from './pod-patch.ts'

export type PodMount = Pick<Mount, 'path'> & Partial<Mount>
type User = Pick<Account, 'name' | 'home'>

/** Returns what a user must know before working in the home directory; undefined if it keeps files. */
export function homeWarning(settings: PodSettings, user: User): string | undefined {
  if (patchedPaths(settings.patch).includes(user.home)) return undefined
  const mount = homeMount(mountsOf(settings, user), user.home)
  if (mount?.empty) {
    return `Your home directory ${user.home} is temporary on this cluster. Files that you save there are deleted when the session or job ends.`
  }
  if (mount?.read_only) {
    return `Your home directory ${user.home} is read-only on this cluster. You cannot save files there.`
  }
  return undefined
}

/** Returns whether Atelier creates the home directory, which then has no dot files. */
export function createsHome(settings: PodSettings, user: User): boolean {
  const mount = homeMount(mountsOf(settings, user), user.home)
  return Boolean(settings.home_volume ?? (mount?.empty || mount?.create_home))
}

/** Names the places that keep files under a user's name. `home` is undefined if the account is gone. */
export function storageOf(
  settings: PodSettings,
  name: string,
  home: string | undefined,
): readonly string[] {
  const user = { name, home: home ?? `/home/${name}` }
  const mounts = mountsOf(settings, user)
  const places = (settings.mounts ?? [])
    .filter(({ claim, nfs, host_path, sub_path }) =>
      [claim, nfs, host_path, sub_path].join().includes('{user}'),
    )
    .map((mount) => placeOf(forUser(mount, user)))
  const around = homeMount(mounts, user.home)
  const own = around && placeOf(around, posix.relative(around.path, user.home))
  return [...new Set([own, ...places])].filter((place) => place !== undefined)
}

function placeOf(
  { claim, nfs, host_path, sub_path = '' }: PodMount,
  below = '',
): string | undefined {
  const folder = posix.join(sub_path, below)
  const directory = nfs ?? host_path
  if (directory !== undefined) return `the directory ${posix.join(directory, folder)}`
  if (claim === undefined) return undefined
  return `${folder === '.' ? '' : `the folder ${folder} in `}the volume claim ${claim}`
}

/** Returns the mounts of a user. Without one for it, the home directory is new and empty. */
export function mountsOf(settings: PodSettings, user: User): readonly PodMount[] {
  const { home, name } = user
  const configured = (settings.mounts ?? []).map((mount) => forUser(mount, user))
  if (settings.home_volume) {
    const own = { path: home, claim: claimName(settings.home_volume, name) }
    return [own, ...configured.filter(({ path }) => path !== home)]
  }
  const paths = [...configured.map(({ path }) => path), ...patchedPaths(settings.patch)]
  const hasHome = paths.some((path) => isWithin(home, path))
  return hasHome ? configured : [{ path: home, empty: true }, ...configured]
}

export function forUser(mount: Mount, { name }: User): PodMount {
  const inserted = (text: string) => text.replaceAll('{user}', () => name)
  const texts = (['claim', 'nfs', 'host_path', 'sub_path'] as const).flatMap((key) => {
    const text = mount[key]
    return text === undefined ? [] : [[key, inserted(text)] as const]
  })
  return { ...mount, ...Object.fromEntries(texts), path: inserted(mount.path) }
}

/** Returns the innermost mount that contains the home directory. */
export function homeMount(mounts: readonly PodMount[], home: string): PodMount | undefined {
  const around = mounts.filter(({ path }) => isWithin(home, path))
  return around.toSorted((a, b) => b.path.length - a.path.length)[0]
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory.replace(/\/$/, '')}/`)
}
