import { useDebouncedValue } from '@mantine/hooks'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import type { ExpectedPrograms } from '../../../jobs/requests/expected-programs.ts'
import { FALLBACK_VARIABLE } from '../../../jobs/requests/allow-fallback.ts'
import { hasDocument } from '../../../jobs/requests/job-result.ts'
import type { JobKind } from '../../../jobs/workbench-job.ts'
import { useServices } from '../../api/services.tsx'
import type { JobBody } from './job-draft.ts'

const TYPING_MS = 400

export interface ProgramsPreview extends Partial<ExpectedPrograms> {
  /** True until the form knows whether it must ask for a kernel. */
  readonly awaitsKernel: boolean
}

/** Asks what the `#SBATCH` lines of a job's script would do; undefined while that is unknown. */
export function useDirectives(job: JobBody, kind: JobKind | null): DirectivesJson | undefined {
  const { environment = {}, args: _args, webhook: _webhook, notify: _notify, ...body } = job
  const isScript = hasFile(job, kind) && kind !== 'notebook' && kind !== 'report'
  // The values may be secrets, and the key of a query is kept.
  const names = Object.fromEntries(
    Object.keys(environment).map((name) => [name, name === FALLBACK_VARIABLE ? 'yes' : '']),
  )
  return usePreview<DirectivesJson>('directives', isScript ? { ...body, environment: names } : null)
    .data
}

/** Asks for the parameters of a job, and which of its programs it would lack. A node cannot know these for a job that runs elsewhere. */
export function usePrograms(
  job: JobBody,
  kind: JobKind | null,
  isElsewhere: boolean,
): ProgramsPreview {
  const { script, workingDirectory, python, r } = job
  const body = isElsewhere ? { script, kind } : { script, kind, workingDirectory, python, r }
  const isWanted = hasFile(job, kind) && (!isElsewhere || hasDocument(kind))
  const { data, isOutdated } = usePreview<ExpectedPrograms>('programs', isWanted ? body : null)
  if (isElsewhere) {
    const parameters = isOutdated ? undefined : data?.parameters
    return { ...(parameters && { parameters }), awaitsKernel: false }
  }
  return isOutdated ? { awaitsKernel: kind === 'notebook' } : { ...data, awaitsKernel: false }
}

function hasFile({ script }: JobBody, kind: JobKind | null): boolean {
  return script?.startsWith('/') === true && kind !== null
}

/** Posts a body to a route below /job-choices when the user has stopped typing. Until its answer, `data` is the previous one. */
function usePreview<T>(
  route: string,
  body: object | null,
): { readonly data?: T | undefined; readonly isOutdated: boolean } {
  const { api } = useServices()
  const text = body && JSON.stringify(body)
  const [request] = useDebouncedValue(text, TYPING_MS)
  const { data, isError, isPending, isPlaceholderData } = useQuery<T>({
    queryKey: [`job-${route}`, request],
    queryFn: ({ signal }) =>
      api.request<T>('POST', `/job-choices/${route}`, {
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
  if (text === null) return { isOutdated: false }
  return {
    data: isError ? undefined : data,
    isOutdated: text !== request || isPending || isPlaceholderData,
  }
}
