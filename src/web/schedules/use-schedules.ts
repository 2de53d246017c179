import {
  useMutation,
  useQuery,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useLocation } from 'wouter'
import { withSeen } from '../../system/seen-query.ts'
import type { JobView } from '../api/job-view.ts'
import { useServices } from '../api/services.tsx'
import type { Items } from '../api/session-view.ts'
import { useItems, usePostOnce } from '../api/use-read.ts'
import type { JobBody, JobChanges } from '../jobs/new/job-draft.ts'
import { showProblem } from '../shell/show-problem.ts'
import type { ScheduleRules, ScheduleView } from './schedule-view.ts'

const KEY = ['schedules']
// No event reports new times of next and last runs.
const READ_MS = 20_000
const RETRY_MS = 5000

type ScheduleBody = ScheduleRules & { readonly request: JobBody }

/** Changes to a schedule; missing fields stay as they are. */
type ScheduleChanges = Partial<ScheduleRules> & { readonly request?: JobChanges }

/** Reads all schedules of the user, sorted by name. */
export function useSchedules(): UseQueryResult<readonly ScheduleView[]> {
  const { api } = useServices()
  return useQuery({
    queryKey: KEY,
    queryFn: async ({ signal }) => {
      const { items } = await api.request<Items<ScheduleView>>('GET', '/schedules', { signal })
      return items.toSorted((a, b) => a.name.localeCompare(b.name) || a.id.localeCompare(b.id))
    },
    refetchInterval: ({ state }) => (state.status === 'error' ? RETRY_MS : READ_MS),
  })
}

/** Returns the ids of the schedules whose file is missing. It does not poll, because each check keeps a file server running. */
export function useSchedulesWithoutFile(): readonly string[] {
  const hasFiles = useSchedules().data?.some(({ request }) => request.script !== null) === true
  const { data = [] } = useItems<{ id: string }>([...KEY, 'missing'], '/schedule-paths/missing', {
    enabled: hasFiles,
    staleTime: 0,
    refetchOnWindowFocus: true,
  })
  return data.map(({ id }) => id)
}

/** Creates a schedule and opens the list of schedules. The caller reports a failure. */
export function useCreateSchedule(
  onDone: () => void,
): UseMutationResult<ScheduleView, Error, ScheduleBody> {
  const read = useRead()
  const [, navigate] = useLocation()
  const post = usePostOnce<ScheduleView>()
  return useMutation({
    mutationFn: (body: ScheduleBody) => post('/schedules', body),
    onSuccess: async () => {
      await read()
      onDone()
      navigate('/schedules')
    },
  })
}

/** Changes a schedule, and shows a failure unless `quiet`. */
export function useChangeSchedule({ quiet = false }: { quiet?: boolean } = {}): UseMutationResult<
  ScheduleView,
  Error,
  {
    readonly schedule: ScheduleView
    readonly changes: ScheduleChanges
    readonly revision?: string | undefined
  }
> {
  const { api } = useServices()
  const read = useRead()
  return useMutation({
    mutationFn: ({ schedule, changes, revision }) =>
      api.request<ScheduleView>('PATCH', withSeen(`/schedules/${schedule.id}`, { revision }), {
        body: changes,
      }),
    onSettled: read,
    onError: (error, { schedule }) => {
      if (!quiet) showProblem(`${schedule.name} could not be changed`, error)
    },
  })
}

/** Deletes a schedule but keeps its jobs. */
export function useDeleteSchedule(
  onDone: () => void,
): UseMutationResult<null, Error, ScheduleView> {
  const { api } = useServices()
  const read = useRead()
  return useMutation({
    mutationFn: ({ id }: ScheduleView) => api.request<null>('DELETE', `/schedules/${id}`),
    onSuccess: async () => {
      onDone()
      await read()
    },
  })
}

/** Starts a job of a schedule now, and opens its page. */
export function useRunSchedule(): UseMutationResult<JobView, Error, ScheduleView> {
  const { jobs } = useServices()
  const read = useRead()
  const [, navigate] = useLocation()
  const post = usePostOnce<JobView>()
  return useMutation({
    mutationFn: ({ id }: ScheduleView) => post(`/schedules/${id}/run`),
    onSuccess: async (job) => {
      await jobs.apply(job)
      void read()
      navigate(`/jobs/${job.id}`)
    },
    onError: (error, { name }) => showProblem(`${name} could not be run`, error),
  })
}

function useRead(): () => Promise<void> {
  const queries = useQueryClient()
  return () => queries.invalidateQueries({ queryKey: KEY })
}
