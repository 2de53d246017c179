import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { IconDownload, IconNotebook } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { FolderPage } from '../../../files/protocol.ts'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { contentAddress, viewAddress } from '../../files/page/addresses.ts'
import { findDocument, hasDocument } from '../../../jobs/requests/job-result.ts'

/** Opens the executed notebook of an ended job, or downloads its report, if it is there. */
export function JobResult({
  job,
}: {
  job: Pick<JobView, 'id' | 'kind' | 'script' | 'state'>
}): ReactNode {
  const { api } = useServices()
  const { id, kind, state } = job
  const { data: path } = useQuery({
    queryKey: ['job-result', id],
    enabled: hasDocument(kind) && isFinalJob(state),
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
  if (path === undefined || path === null) return null
  if (kind === 'report') {
    return (
      <Button
        component="a"
        href={contentAddress(path)}
        download
        variant="default"
        leftSection={<IconDownload size={18} />}
      >
        Download report
      </Button>
    )
  }
  return (
    <Button
      component={Link}
      href={viewAddress(path)}
      variant="default"
      leftSection={<IconNotebook size={18} />}
    >
      Open result
    </Button>
  )
}
