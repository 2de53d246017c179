import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { IconDownload, IconFileText, IconNotebook } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { FolderPage } from '../../../files/protocol.ts'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { contentAddress, viewAddress } from '../../files/page/addresses.ts'
import { findDocument, hasDocument } from '../../../jobs/requests/job-result.ts'

type ResultJob = Pick<JobView, 'id' | 'kind' | 'script' | 'state' | 'results'>

/** Opens the executed notebook or the HTML of an ended job, and downloads its report, if these are there. */
export function JobResult({ job }: { job: ResultJob }): ReactNode {
  const document = useDocument(job)
  const plain = useDocument({ ...job, results: { ...job.results, html: undefined } })
  return (
    <>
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

/** Returns the path of what `findDocument` finds. */
function useDocument(job: ResultJob): string | undefined {
  const { api } = useServices()
  const { data } = useQuery({
    queryKey: ['job-result', job.id, job.results?.html],
    enabled: hasDocument(job.kind) && isFinalJob(job.state),
    queryFn: async ({ signal }) => {
      const entry = await findDocument(job, (place) => {
        const query = new URLSearchParams({ ...place, limit: '20' })
        return api.request<FolderPage>('GET', `/files?${query.toString()}`, { signal }).then(
          ({ entries }) => entries,
          () => [],
        )
      })
      return entry?.path ?? null
    },
  })
  return data ?? undefined
}
