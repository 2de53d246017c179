import { type UseQueryResult } from '@tanstack/react-query'
import type { JobChoices } from './job-choices.ts'
import { useRead } from '../../api/use-read.ts'

const SLOW_MS = 60_000
const FAST_MS = 5000

/** Reads the choices for a job. With `watched` it polls often, because no event reports the number of running jobs. */
export function useJobChoices({
  watched = false,
}: { watched?: boolean } = {}): UseQueryResult<JobChoices> {
  return useRead(['job-choices'], '/job-choices', {
    refetchOnMount: 'always',
    refetchInterval: watched ? FAST_MS : SLOW_MS,
  })
}
