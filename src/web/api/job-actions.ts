import { useMutation, type UseMutationResult } from '@tanstack/react-query'
import { useState } from 'react'
import { useLocation } from 'wouter'
import { showProblem } from '../shell/show-problem.ts'
import type { JobView } from './job-view.ts'
import { RequestKeys } from './request-keys.ts'
import { useServices } from './services.tsx'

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

/** Runs a job again as a new job, and opens the page of the new one. */
export function useRunAgain(): UseMutationResult<JobView, Error, JobView> {
  const { api, jobs } = useServices()
  const [, navigate] = useLocation()
  const [keys] = useState(() => new RequestKeys())
  return useMutation({
    mutationFn: ({ id }: JobView) =>
      api.request<JobView>('POST', `/jobs/${id}/run-again`, { idempotencyKey: keys.of(id) }),
    onSuccess: async (job) => {
      keys.done()
      await jobs.apply(job)
      navigate(`/jobs/${job.id}`)
    },
    onError: (error, job) => showProblem(`${job.name} could not be run again`, error),
  })
}
