import { Button } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'
import { useLocation, useSearch } from 'wouter'
import { HomeHead } from '../../home/home-head.tsx'
import { useShortcuts } from '../../keyboard/use-shortcuts.ts'
import { useAddressFilter } from '../../list/use-address-filter.ts'
import { NewJobDialog } from '../new/job-dialogs.tsx'
import { useFocusRescue, usePageHeading } from '../../shell/page.tsx'
import { filterQuery, parseFilter } from './job-filter.ts'
import { JobList } from './job-list.tsx'

const ADDRESS = { path: '/jobs', parse: parseFilter, write: filterQuery }

/**
 * The user's jobs, with a button for a new one. `?again=<id>` in the address opens the form with a copy of a job.
 * IDEs open it with `jobDialogAddress` of ides/page-api.js.
 */
export function JobsSection(): ReactNode {
  const heading = usePageHeading('Jobs')
  const [filter, setFilter] = useAddressFilter(ADDRESS)
  const [, navigate] = useLocation()
  const search = new URLSearchParams(useSearch())
  const again = search.get('again')
  const script = search.get('script')
  const [choosing, setChoosing] = useState(false)
  // The dialog keeps its content during its closing animation.
  const [like, setLike] = useState(again)
  if (again !== null && again !== like) setLike(again)
  const rescueFocus = useFocusRescue(heading)
  const open = (): void => {
    setLike(null)
    setChoosing(true)
  }
  const close = (): void => {
    setChoosing(false)
    const query = filterQuery(filter)
    if (again !== null || script !== null)
      navigate(query === '' ? '/jobs' : `/jobs?${query}`, { replace: true })
  }
  useShortcuts({ n: open })
  return (
    <>
      <HomeHead section="jobs" heading={heading}>
        <Button leftSection={<IconPlus size={18} />} onClick={open}>
          New job
        </Button>
      </HomeHead>
      <JobList filter={filter} onFilter={setFilter} onFocusLost={rescueFocus} />
      <NewJobDialog
        opened={choosing || again !== null}
        scheduled={false}
        like={like}
        onClose={close}
      />
      {script !== null && (
        <NewJobDialog
          opened
          scheduled={search.has('repeat')}
          like={null}
          start={{ script }}
          session={search.get('from')}
          onClose={close}
        />
      )}
    </>
  )
}
