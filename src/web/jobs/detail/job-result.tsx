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

/** The endings of reports, with the usual ones first. Other files with the job's id are intermediate ones. */
const REPORTS = ['html', 'pdf', 'docx', 'pptx', 'odt', 'rtf', 'epub', 'md']

/** Opens the executed notebook of an ended job, or downloads its report, if it is there. */
export function JobResult({
  job,
}: {
  job: Pick<JobView, 'id' | 'kind' | 'script' | 'state'>
}): ReactNode {
  const { api } = useServices()
  const { id, kind, script, state } = job
  const folder = script?.slice(0, Math.max(1, script.lastIndexOf('/'))) ?? '/'
  const { data: path } = useQuery({
    queryKey: ['job-result', id],
    enabled: (kind === 'notebook' || kind === 'report') && isFinalJob(state),
    queryFn: async ({ signal }) => {
      // It is in the home directory if the user cannot write to the folder of the notebook.
      for (const place of [{ path: folder }, {}]) {
        const query = new URLSearchParams({ ...place, filter: `.${id}.`, limit: '20' })
        const found = await api
          .request<FolderPage>('GET', `/files?${query.toString()}`, { signal })
          .catch(() => undefined)
        const [entry] = (kind === 'report' ? REPORTS : ['ipynb']).flatMap(
          (ending) => found?.entries.find(({ name }) => name.endsWith(`.${id}.${ending}`)) ?? [],
        )
        if (entry !== undefined) return entry.path
      }
      return null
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
