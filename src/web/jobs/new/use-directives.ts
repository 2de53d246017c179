import { useDebouncedValue } from '@mantine/hooks'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import type { JobKind } from '../../../jobs/workbench-job.ts'
import { useServices } from '../../api/services.tsx'
import type { JobBody } from './job-draft.ts'

const TYPING_MS = 400

/** Asks what the `#SBATCH` lines of a job's script would do; undefined while that is unknown. */
export function useDirectives(job: JobBody, kind: JobKind | null): DirectivesJson | undefined {
  const { api } = useServices()
  const { environment = {}, args: _args, webhook: _webhook, ...body } = job
  const isScript =
    body.script?.startsWith('/') === true &&
    kind !== null &&
    kind !== 'notebook' &&
    kind !== 'report'
  // The values may be secrets, and the key of a query is kept.
  const names = Object.fromEntries(Object.keys(environment).map((name) => [name, '']))
  const text = isScript ? JSON.stringify({ ...body, environment: names }) : null
  const [request] = useDebouncedValue(text, TYPING_MS)
  const { data, isError } = useQuery({
    queryKey: ['job-directives', request],
    queryFn: ({ signal }) =>
      api.request<DirectivesJson>('POST', '/job-choices/directives', {
        body: JSON.parse(request ?? '{}'),
        signal,
      }),
    enabled: request !== null,
    placeholderData: keepPreviousData,
    // The user may edit the script in another tab.
    refetchOnWindowFocus: 'always',
    gcTime: 0,
    retry: false,
  })
  return request === null || isError ? undefined : data
}
