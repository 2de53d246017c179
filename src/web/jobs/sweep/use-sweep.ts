import {
  useMutation,
  type UseMutationResult,
  useQueryClient,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { SweepJobJson, SweepJson } from '../../../api/jobs/sweep-json.ts'
import type { CodeVersion } from '../../../jobs/record/job-record.ts'
import { JOB_KEYS } from '../../api/job-cache.ts'
import { useItems, usePostOnce, useRead } from '../../api/use-read.ts'

// No event reports the progress of a sweep.
const RUNNING_MS = 2000
const SLOW_MS = 30_000

/** Reads a sweep, and keeps it up to date. */
export function useSweep(id: string): UseQueryResult<SweepJson> {
  return useRead<SweepJson>(['sweep', id], pathOf(id), {
    refetchInterval: ({ state }) => (state.data?.endedAt === null ? RUNNING_MS : SLOW_MS),
  })
}

/** Reads the jobs of a sweep. A large one is read less often. */
export function useSweepJobs({
  id,
  size,
  endedAt,
}: SweepJson): UseQueryResult<readonly SweepJobJson[]> {
  return useItems(['sweep', id, 'jobs', endedAt], `${pathOf(id)}/jobs`, {
    refetchInterval: endedAt === null && Math.max(RUNNING_MS, 3 * size),
    placeholderData: (before) => before,
  })
}

export function useSweepVersions({
  id,
  endedAt,
}: SweepJson): UseQueryResult<readonly CodeVersion[]> {
  return useItems(['sweep', id, 'versions', endedAt], `${pathOf(id)}/versions`, {
    refetchInterval: endedAt === null && SLOW_MS,
    placeholderData: (before) => before,
  })
}

/** Sends an action to a sweep, such as `stop`, and reads it again. */
export function useSweepAction(
  id: string,
): UseMutationResult<SweepJson, Error, { readonly action: string; readonly body?: object }> {
  const queries = useQueryClient()
  const post = usePostOnce<SweepJson>()
  return useMutation({
    mutationFn: ({ action, body }) => post(`${pathOf(id)}/${action}`, body),
    onSettled: () =>
      Promise.all(
        [['sweep', id], JOB_KEYS.lists].map((queryKey) => queries.invalidateQueries({ queryKey })),
      ),
  })
}

function pathOf(id: string): string {
  return `/sweeps/${encodeURIComponent(id)}`
}
