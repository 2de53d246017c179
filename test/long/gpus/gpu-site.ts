import type { GpuJson } from '../../../src/api/nodes/gpus.ts'
import type { DashboardJson } from '../../../src/api/admin/dashboard-json.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import type { StandInGpus } from '../../fixtures/gpus/stand-in-gpus.ts'
import { until } from '../../fixtures/until.ts'

/** Returns the keys of the cluster Local for a server with these GPUs. */
export function localWith({ program }: StandInGpus) {
  return { type: 'local', args: [`--nvidia-smi=${program}`] }
}

export async function dashboardOf(user: ApiUser): Promise<Partial<DashboardJson>> {
  return (await user.request<DashboardJson>('GET', '/api/v1/dashboard')).body
}

/** Waits until the dashboard lists these holders of GPUs by their ids; null for a free GPU. */
export function untilHolders(
  user: ApiUser,
  ids: readonly (string | null)[],
): Promise<readonly GpuJson[]> {
  return until(async () => {
    const { gpus = [] } = await dashboardOf(user).catch(() => ({ gpus: [] }))
    const holders = gpus.map(({ free, holder }) => (free ? null : (holder?.id ?? 'unknown')))
    return JSON.stringify(holders) === JSON.stringify(ids) && gpus
  })
}
