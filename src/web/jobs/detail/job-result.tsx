import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { IconDownload, IconFileText, IconNotebook } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { FolderPage } from '../../../files/protocol.ts'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import { type Api, ApiError } from '../../api/api.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { contentAddress, viewAddress } from '../../files/page/addresses.ts'
import { findDocument, hasDocument, resultFolder } from '../../../jobs/requests/job-result.ts'
import type { ScheduleView } from '../../schedules/schedule-view.ts'
import { Hint } from '../../shell/texts.ts'

type ResultJob = Pick<
  JobView,
  'id' | 'kind' | 'script' | 'state' | 'exitCode' | 'results' | 'schedule'
>

/** Opens the executed notebook or the HTML of an ended job, and downloads its report. If these are gone, it says where they were. */
export function JobResult({ job }: { job: ResultJob }): ReactNode {
  const document = useDocument(job)
  const plain = useDocument({ ...job, results: { ...job.results, html: undefined } })
  return (
    <>
      {document === null && plain === null && job.state === 'Finished' && job.exitCode === 0 && (
        <Hint style={{ overflowWrap: 'anywhere' }}>
          The result is not in {resultFolder(job)}. It may have been moved or removed.
        </Hint>
      )}
      {document?.endsWith('.html') && (
        <Button
          component={Link}
          href={viewAddress(document)}
          variant="default"
          leftSection={<IconFileText size={18} />}
        >
          {job.kind === 'report' ? 'Open report' : 'Open HTML'}
        </Button>
      )}
      {plain && job.kind === 'report' && (
        <Button
          component="a"
          href={contentAddress(plain)}
          download
          variant="default"
          leftSection={<IconDownload size={18} />}
        >
          Download report
        </Button>
      )}
      {plain && job.kind === 'notebook' && (
        <Button
          component={Link}
          href={viewAddress(plain)}
          variant="default"
          leftSection={<IconNotebook size={18} />}
        >
          Open result
        </Button>
      )}
    </>
  )
}

/** Returns the path of what `findDocument` finds; null if it is missing, and undefined while that is unknown. */
function useDocument(job: ResultJob): string | null | undefined {
  const { api } = useServices()
  const { data } = useQuery({
    queryKey: ['job-result', job.id, job.results?.html],
    enabled: hasDocument(job.kind) && isFinalJob(job.state),
    queryFn: async ({ signal }) => {
      const entry =
        (await findDocument(job, (query) => listFolder(api, query, signal))) ??
        (await findBySchedule(api, job, signal))
      return entry?.path ?? null
    },
  })
  return data
}

/** Looks where the job's schedule stores its results now, because it may have followed a move. */
async function findBySchedule(api: Api, job: ResultJob, signal: AbortSignal) {
  if (job.schedule === null) return undefined
  const schedule = await api
    .request<ScheduleView>('GET', `/schedules/${job.schedule}`, { signal })
    .catch(() => undefined)
  if (schedule === undefined) return undefined
  const results = { ...job.results, folder: resultFolder(schedule.request) }
  return findDocument({ ...job, results }, (query) => listFolder(api, query, signal))
}

/** A folder that is missing or closed has no entries. */
async function listFolder(api: Api, query: Readonly<Record<string, string>>, signal: AbortSignal) {
  const path = `/files?${new URLSearchParams({ ...query, limit: '20' })}`
  try {
    return (await api.request<FolderPage>('GET', path, { signal })).entries
  } catch (error) {
    if (error instanceof ApiError && error.code.startsWith('FOLDER_')) return []
    throw error
  }
}
