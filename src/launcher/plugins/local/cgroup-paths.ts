import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { tryOr } from '../../../system/fallbacks.ts'
import { isWritable } from '../../../system/files/file-access.ts'

/** The folders of cgroups(7) in which this system allows a cgroup for each job. */
export interface CgroupPaths {
  readonly version: 1 | 2
  /** Missing if the controller is not available. In version 2, all folders are the same. */
  readonly memory?: string
  readonly cpu?: string
  readonly pids?: string
  /** Only in version 1. In version 2, every cgroup counts its processor time. */
  readonly cpuacct?: string
}

/**
 * Finds our own cgroups with /proc/self/cgroup and /proc/self/mountinfo (proc(5)). It prefers version 1 if that has a
 * controller, because a controller belongs to only one version. If the mount does not contain the path, it uses the
 * mount's root. `controllersOf` returns the controllers of a folder in version 2.
 */
export function findCgroupPaths(
  selfCgroup: string,
  mountinfo: string,
  controllersOf: (folder: string) => readonly string[],
): CgroupPaths | undefined {
  const mounts = mountinfo.split('\n').flatMap(readMount)
  const own = selfCgroup.split('\n').flatMap(readMembership)
  const memory = placeOf('memory', own, mounts)
  const cpu = placeOf('cpu', own, mounts)
  const pids = placeOf('pids', own, mounts)
  if (memory !== undefined || cpu !== undefined || pids !== undefined) {
    const cpuacct = placeOf('cpuacct', own, mounts)
    return {
      version: 1,
      ...(memory && { memory }),
      ...(cpu && { cpu }),
      ...(pids && { pids }),
      ...(cpuacct && { cpuacct }),
    }
  }
  const place = unifiedPlace(own, mounts)
  if (place === undefined) return undefined
  const controllers = controllersOf(place)
  return {
    version: 2,
    ...(controllers.includes('memory') && { memory: place }),
    ...(controllers.includes('cpu') && { cpu: place }),
    ...(controllers.includes('pids') && { pids: place }),
  }
}

/** Where each job gets a cgroup without limits, which its processes cannot leave. */
export interface TrackingCgroup {
  readonly folder: string
  /**
   * How to kill all processes of a cgroup at once: with the freezer of version 1, with a file in version 2, or one by
   * one.
   */
  readonly kills: 'freezer' | 'unified' | 'singly'
  /** In version 2, the cgroup that contains the systemd of each user. */
  readonly userSlice?: string
}

/**
 * Finds the place for tracking jobs: the freezer of version 1, which systemd does not use, else version 2, else any
 * controller of version 1.
 */
function trackingPlace(selfCgroup: string, mountinfo: string): TrackingCgroup | undefined {
  const mounts = mountinfo.split('\n').flatMap(readMount)
  const own = selfCgroup.split('\n').flatMap(readMembership)
  const freezer = placeOf('freezer', own, mounts)
  if (freezer !== undefined) return { folder: freezer, kills: 'freezer' }
  const unified = unifiedPlace(own, mounts)
  const root = mounts.find(({ type }) => type === 'cgroup2')?.point
  if (unified !== undefined && root !== undefined) {
    return { folder: unified, kills: 'unified', userSlice: join(root, 'user.slice') }
  }
  const folder = ['pids', 'memory', 'cpu'].map((name) => placeOf(name, own, mounts)).find(Boolean)
  return folder === undefined ? undefined : { folder, kills: 'singly' }
}

/** The child cgroup to which we move if our own cgroup must not contain processes. */
export const OWN_LEAF = 'atelier-launcher'
const LEAF_AT_END = new RegExp(`/${OWN_LEAF}$`)

/**
 * Finds the cgroups of another systemd unit from its /proc/self/cgroup, if they differ from our own. In version 2, this
 * is a leaf, because cgroups of jobs next to it may have controllers.
 */
export function unitCgroupPaths(
  unitCgroup: string,
  selfCgroup: string,
  mountinfo: string,
): string[] {
  const mounts = mountinfo.split('\n').flatMap(readMount)
  const ours = new Set(selfCgroup.split('\n'))
  const others = unitCgroup.split('\n').filter((line) => !ours.has(line))
  return others.flatMap(readMembership).flatMap(({ controllers: [controller], path }) => {
    const mount = mounts.find(({ type, options }) =>
      controller === undefined ? type === 'cgroup2' : options.includes(controller),
    )
    if (mount === undefined) return []
    const folder = inside(mount, path)
    return [controller === undefined ? join(folder, OWN_LEAF) : folder]
  })
}

export const OWN_CGROUPS = '/proc/self/cgroup'

/**
 * Finds the places for this process, or for the unit in which `file` was copied from OWN_CGROUPS. Returns undefined if
 * there are none or they cannot be read.
 */
export function ownCgroupPaths(file?: string): CgroupPaths | undefined {
  return placesIn(file, (selfCgroup, mountinfo) =>
    findCgroupPaths(selfCgroup, mountinfo, (folder) =>
      readFileSync(join(folder, 'cgroup.controllers'), 'utf8').trim().split(' '),
    ),
  )
}

/** Returns the types of limits for which this process cannot create cgroups in these places. */
export function unenforcedLimits(places: CgroupPaths | undefined): string[] {
  const byType = { cpuCount: places?.cpu, memory: places?.memory, processes: places?.pids }
  return Object.entries(byType).flatMap(([type, place]) => (place && isWritable(place) ? [] : type))
}

/** Finds the place for tracking jobs. `file` has the same meaning as above. */
export function ownTrackingCgroup(file?: string): TrackingCgroup | undefined {
  return placesIn(file, trackingPlace)
}

function placesIn<T>(
  file = OWN_CGROUPS,
  find: (selfCgroup: string, mountinfo: string) => T,
): T | undefined {
  return tryOr(() => find(readFileSync(file, 'utf8'), readFileSync(MOUNTS, 'utf8')), undefined)
}

export const MOUNTS = '/proc/self/mountinfo'

interface Mount {
  readonly root: string
  readonly point: string
  readonly type: string
  readonly options: readonly string[]
}

interface Membership {
  readonly controllers: readonly string[]
  readonly path: string
}

function readMount(line: string): Mount[] {
  const [left = '', right = ''] = line.split(' - ')
  const [, , , root, point] = left.split(' ')
  const [type, , options] = right.split(' ')
  if (root === undefined || point === undefined || type === undefined) return []
  if (type !== 'cgroup' && type !== 'cgroup2') return []
  return [{ root, point, type, options: options?.split(',') ?? [] }]
}

function readMembership(line: string): Membership[] {
  const [, controllers, path] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? []
  if (controllers === undefined || path === undefined) return []
  return [{ controllers: controllers.split(',').filter((name) => name !== ''), path }]
}

function placeOf(
  controller: string,
  own: readonly Membership[],
  mounts: readonly Mount[],
): string | undefined {
  const mount = mounts.find(
    ({ type, options }) => type === 'cgroup' && options.includes(controller),
  )
  const membership = own.find(({ controllers }) => controllers.includes(controller))
  return mount && membership && inside(mount, membership.path)
}

function unifiedPlace(own: readonly Membership[], mounts: readonly Mount[]): string | undefined {
  const unified = mounts.find(({ type }) => type === 'cgroup2')
  const membership = own.find(({ controllers }) => controllers.length === 0)
  // An earlier start may have moved us to this child cgroup.
  return unified && membership && inside(unified, membership.path.replace(LEAF_AT_END, '') || '/')
}

function inside({ root, point }: Mount, path: string): string {
  if (root === '/') return path === '/' ? point : point + path
  if (path === root) return point
  return path.startsWith(`${root}/`) ? point + path.slice(root.length) : point
}
