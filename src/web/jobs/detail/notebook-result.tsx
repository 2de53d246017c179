import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { IconNotebook } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { FolderPage } from '../../../files/protocol.ts'
import { isEnded } from '../../api/job-state.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { viewAddress } from '../../files/page/addresses.ts'

/** Opens the executed notebook of an ended job, if it is there. */
export function NotebookResult({
  job,
}: {
  job: Pick<JobView, 'id' | 'kind' | 'script' | 'state'>
}): ReactNode {
  const { api } = useServices()
  const { id, kind, script, state } = job
  const folder = script?.slice(0, Math.max(1, script.lastIndexOf('/'))) ?? '/'
  const { data: path } = useQuery({
    queryKey: ['notebook-result', id],
    enabled: kind === 'notebook' && isEnded(state),
    queryFn: async ({ signal }) => {
      // It is in the home directory if the user cannot write to the folder of the notebook.
      for (const place of [{ path: folder }, {}]) {
        const query = new URLSearchParams({ ...place, filter: `.${id}.ipynb`, limit: '1' })
        const found = await api
          .request<FolderPage>('GET', `/files?${query.toString()}`, { signal })
          .catch(() => undefined)
        const [entry] = found?.entries ?? []
        if (entry !== undefined) return entry.path
      }
      return null
    },
  })
  if (path === undefined || path === null) return null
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
