import { posix } from 'node:path'
import { programText } from '../../../system/program-text.ts'
import type { Choices } from './choices.ts'
import { isHelper } from './labels.ts'
import { patchedVolumes } from './pod-patch.ts'
import { dollars, isSession, type ProgramDeps } from './pod-program.ts'
import { forUser, homeMount, mountsOf, type PodMount } from './user-mounts.ts'

const MAKE_HOME = programText(new URL('make-home.sh', import.meta.url))
const SHARED_MEMORY = '/dev/shm'
/** The size of /dev/shm in a pod without a memory limit. */
const SHARED_MEMORY_MIB = 1024
/** Where the init container sees the whole volume of the homes. */
const HOMES = '/run/atelier-homes'

interface MountDeps extends ProgramDeps {
  readonly choices: Pick<Choices, 'image' | 'memoryMib'>
  readonly isRestricted: boolean
}

/** Returns the parts of a pod that provide the administrator's mounts, the home directory and /dev/shm. */
export function podMounts(deps: MountDeps) {
  const { account, settings, config, submitted, choices } = deps
  const { mount: programs } = config.programs
  const mounts = [
    // Uploads must not go to a directory that no session sees, and that ends with the helper.
    ...mountsOf(settings, account).map((mount) =>
      mount.empty && isHelper(submitted) && homeMount([mount], account.home)
        ? { ...mount, read_only: true }
        : mount,
    ),
    ...(programs !== undefined && isSession(submitted) ? [forUser(programs, account)] : []),
  ]
  const { volumes, placeOf } = volumesOf(mounts)
  const sizeLimit = `${settings.shared_memory_mib ?? choices.memoryMib ?? SHARED_MEMORY_MIB}Mi`
  const hasOwn = mounts.some(({ path }) => path === SHARED_MEMORY)
  const shared = hasOwn ? [] : [{ name: 'shared-memory' }]
  const { fsGroup, creation } = homeSetup(deps, mounts, volumes)
  return {
    volumes: [
      ...volumes,
      ...shared.map((each) => ({ ...each, emptyDir: { medium: 'Memory', sizeLimit } })),
    ],
    volumeMounts: [
      ...mounts.map(placeOf),
      ...shared.map((each) => ({ ...each, mountPath: SHARED_MEMORY })),
    ],
    initContainers: creation ? [homeContainer(deps, creation, placeOf(creation))] : [],
    securityContext:
      fsGroup === undefined ? {} : { fsGroup, fsGroupChangePolicy: 'OnRootMismatch' },
  }
}

/** Returns the volumes of mounts. Mounts of the same claim share one, because a node cannot mount a claim twice for a pod. */
function volumesOf(mounts: readonly PodMount[]) {
  const sharing = (mount: PodMount) =>
    mount.claim === undefined ? [mount] : mounts.filter(({ claim }) => claim === mount.claim)
  const nameOf = (mount: PodMount) =>
    `mount-${mounts.findIndex((each) => each.path === sharing(mount)[0]?.path)}`
  const volumes = mounts
    .filter((mount) => sharing(mount)[0] === mount)
    .map((mount) => {
      const { claim, nfs, host_path, secret, config_map } = mount
      const [server = '', ...directory] = (nfs ?? '').split(':')
      const readOnly = sharing(mount).every((each) => each.read_only === true)
      return {
        name: nameOf(mount),
        ...(claim !== undefined && { persistentVolumeClaim: { claimName: claim, readOnly } }),
        ...(nfs !== undefined && { nfs: { server, path: directory.join(':') } }),
        ...(host_path !== undefined && { hostPath: { path: host_path } }),
        ...(secret !== undefined && { secret: { secretName: secret } }),
        ...(config_map !== undefined && { configMap: { name: config_map } }),
        ...(mount.empty && { emptyDir: {} }),
      }
    })
  const placeOf = (mount: PodMount) => ({
    name: nameOf(mount),
    mountPath: mount.path,
    ...(mount.sub_path !== undefined && { subPath: mount.sub_path }),
    ...(mount.read_only && { readOnly: true }),
  })
  return { volumes, placeOf }
}

/** Decides how the user gets a writable home: by the group of the pod's volumes, or by an init container for a mount. */
function homeSetup(
  { account, settings, config, isRestricted }: MountDeps,
  mounts: readonly PodMount[],
  volumes: readonly object[],
): { readonly fsGroup?: number; readonly creation?: PodMount } {
  const mount = homeMount(mounts, account.home)
  if (mount === undefined) return {}
  if (!settings.home_volume) return mount.create_home ? { creation: mount } : {}
  // Kubernetes gives the group to all files of all writable claims of a pod, which must not happen to shared data.
  const claims = [...volumes, ...patchedVolumes(settings.patch)].filter(isWritableClaim)
  if (claims.length === 1) return { fsGroup: account.gid }
  const isPossible = !isRestricted && config.programs.image !== undefined
  return isPossible ? { creation: mount } : {}
}

function isWritableClaim(volume: object): boolean {
  if (!('persistentVolumeClaim' in volume)) return false
  const { persistentVolumeClaim: claim } = volume
  return !(typeof claim === 'object' && claim !== null && 'readOnly' in claim && claim.readOnly)
}

/** Returns the init container that creates the home directory of a user who has none. */
function homeContainer(
  { account, config, isRestricted }: MountDeps,
  mount: PodMount,
  place: { readonly name: string },
) {
  const common = { name: 'home', image: config.programs.image }
  const commandWith = (...args: readonly string[]) =>
    ['/bin/sh', '-c', MAKE_HOME, 'sh', ...args].map(dollars)
  if (isRestricted || mount.create_home === 'user') {
    // Without the sub path, because the node would create a missing one for root.
    const home = posix.join(HOMES, mount.sub_path ?? '', posix.relative(mount.path, account.home))
    return {
      ...common,
      command: commandWith(home),
      volumeMounts: [{ name: place.name, mountPath: HOMES }],
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    }
  }
  return {
    ...common,
    command: commandWith(account.home, `${account.uid}:${account.gid}`),
    volumeMounts: [place],
    securityContext: {
      runAsNonRoot: false,
      runAsUser: 0,
      runAsGroup: 0,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'], add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] },
    },
  }
}
