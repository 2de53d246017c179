import { useMutation, type UseMutationResult } from '@tanstack/react-query'
import { useLocation } from 'wouter'
import { showProblem } from '../shell/show-problem.ts'
import type { JobView } from './job-view.ts'
import { useServices } from './services.tsx'
import { usePostOnce } from './use-read.ts'

/** Stops a job, by force if wanted. */
export function useStopJob(): UseMutationResult<
  JobView,
  Error,
  { readonly job: JobView; readonly force?: boolean }
> {
  const { api, jobs } = useServices()
  return useMutation({
    mutationFn: ({ job, force = false }) =>
      api.request<JobView>('POST', `/jobs/${job.id}/stop`, { body: { force } }),
    onSuccess: (job) => jobs.apply(job),
    onError: (error, { job }) => {
      showProblem(`${job.name} could not be stopped`, error)
      void jobs.refresh()
    },
  })
}

export function useStopTask(job: JobView, index: number): UseMutationResult<unknown, Error, void> {
  const { api } = useServices()
  return useMutation({
    mutationFn: () => api.request('POST', `/jobs/${job.id}/tasks/${index}/stop`),
    onError: (error) => showProblem(`Task ${index} could not be stopped`, error),
  })
}

/** Runs a job again as a new job, and opens the page of the new one. With `sameImage`, it keeps the version of its image. */
export function useRunAgain({ sameImage = false } = {}): UseMutationResult<
  JobView,
  Error,
  JobView
> {
  const { jobs } = useServices()
  const [, navigate] = useLocation()
  const post = usePostOnce<JobView>()
  return useMutation({
    mutationFn: ({ id }: JobView) =>
      post(`/jobs/${id}/run-again${sameImage ? '?sameImage=true' : ''}`),
    onSuccess: async (job) => {
      await jobs.apply(job)
      navigate(`/jobs/${job.id}`)
    },
    onError: (error, job) => showProblem(`${job.name} could not be run again`, error),
  })
}
