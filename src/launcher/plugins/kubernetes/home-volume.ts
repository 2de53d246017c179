import type { Account } from '../../../system/accounts/accounts.ts'
import { invalidRequest, type PluginError } from '../../service/plugin-error.ts'
import { ApiRefusal, type KubernetesApi } from './api.ts'
import { isHelper, MARKS, simplifiedName, userLabels } from './labels.ts'
import { apiObject } from './objects.ts'
import type { HomeVolume, PodSettings } from './plugin-config.ts'

interface VolumeDeps {
  readonly account: Pick<Account, 'name'>
  readonly settings: Pick<PodSettings, 'home_volume'>
  /** The name of the Launcher cluster. */
  readonly cluster: string
}

const NOT_FOUND = 404

export function claimName({ claim }: Pick<HomeVolume, 'claim'>, user: string): string {
  return claim.replace('{user}', simplifiedName(user))
}

/**
 * Creates the claim of a user, unless it exists or the settings ask for none. The claim has no owner, so Kubernetes never
 * deletes it with a job. Throws a PluginError if it cannot be used, and the errors of the API.
 */
export async function provideHomeVolume(api: KubernetesApi, deps: VolumeDeps): Promise<void> {
  const { home_volume: volume } = deps.settings
  if (!volume) return
  const { name: user } = deps.account
  const name = claimName(volume, user)
  const path = (...names: string[]) => api.path('api/v1', 'persistentvolumeclaims', ...names)
  const read = () => api.get(path(name), apiObject)
  // Reads first, because a full quota refuses even a claim that exists.
  const { metadata } = await read().catch(async (missing: unknown) => {
    if (!(missing instanceof ApiRefusal && missing.status === NOT_FOUND)) throw missing
    try {
      return await api.create(path(), claimManifest(name, volume, deps), apiObject)
    } catch (error) {
      if (error instanceof ApiRefusal && error.reason === 'AlreadyExists') return read()
      throw error
    }
  })
  const owner = metadata.annotations[MARKS.user] ?? user
  if (owner !== user) {
    throw unusable(`${name} belongs to another user. Ask an administrator to change home_volume.`)
  }
  if (metadata.deletionTimestamp) {
    throw unusable(`${name} is being deleted. Stop your sessions and jobs, and try again.`)
  }
}

function unusable(why: string): PluginError {
  return invalidRequest(`The volume ${why}`)
}

function claimManifest(name: string, volume: HomeVolume, { account, cluster }: VolumeDeps) {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name,
      labels: userLabels(account.name, cluster),
      annotations: { [MARKS.user]: account.name },
    },
    spec: {
      accessModes: [volume.access_mode],
      ...(volume.storage_class && { storageClassName: volume.storage_class }),
      resources: { requests: { storage: volume.size } },
    },
  }
}

/**
 * Returns what brings the pods of a user to one node, if only one node can mount the user's volume. The scheduler lets a
 * pod go to any node if only the pod itself matches its rule. Sessions and jobs only prefer the node of the helper, because
 * they may not fit there. If they go elsewhere, the helper is ended.
 */
export function volumePlacement({
  account,
  settings,
  record,
}: VolumeDeps & { readonly record: { readonly tags: readonly string[] } }) {
  const { home_volume: volume } = settings
  if (volume?.access_mode !== 'ReadWriteOnce') return undefined
  const labels = { [MARKS.volume]: claimName(volume, account.name) }
  const beside = (...matchExpressions: readonly object[]) => ({
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: labels, matchExpressions },
  })
  const required = isHelper(record)
    ? beside()
    : beside({ key: MARKS.helper, operator: 'DoesNotExist' })
  const podAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: [required],
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: beside() }],
  }
  return { labels, affinity: { podAffinity } }
}
