import { Button, Paper, Stack, Text, Title } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconPlus } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { HomeHead } from '../home/home-head.tsx'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { ListLoading } from '../list/list-loading.tsx'
import { NewJobDialog } from '../jobs/new/new-job-dialog.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { useFocusRescue, usePageHeading } from '../shell/page.tsx'
import { ScheduleTable } from './schedule-table.tsx'
import { useSchedules } from './use-schedules.ts'

/** The user's schedules, with a button for a new one. */
export function SchedulesSection(): ReactNode {
  const heading = usePageHeading('Schedules')
  const { data: schedules, error, refetch } = useSchedules()
  const [choosing, choose] = useDisclosure(false)
  const count = schedules?.length
  const rescueFocus = useFocusRescue(heading, count)
  useShortcuts({ n: choose.open })
  return (
    <>
      <HomeHead section="schedules" heading={heading}>
        <Button leftSection={<IconPlus size={18} />} onClick={choose.open}>
          New schedule
        </Button>
      </HomeHead>
      {schedules === undefined && error === null && <ListLoading what="schedules" />}
      <LoadProblem
        title={
          schedules === undefined ? 'Your schedules could not be loaded' : 'This may be out of date'
        }
        error={error}
        onRetry={refetch}
      />
      {count === 0 && <EmptySchedules />}
      {schedules !== undefined && schedules.length > 0 && (
        <ScheduleTable schedules={schedules} onGone={rescueFocus} />
      )}
      <NewJobDialog opened={choosing} scheduled like={null} onClose={choose.close} />
    </>
  )
}

function EmptySchedules(): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start" maw={620}>
        <Title order={2} size="h3">
          Run a job on a schedule
        </Title>
        <Text>
          A schedule runs a script or notebook regularly, for example every hour, every morning or
          on the first of the month. Each run is a separate job in your list of jobs, with its
          output and result.
        </Text>
        <Text>
          You can close your browser. Each run happens once, on one server. Click New schedule above
          to start.
        </Text>
      </Stack>
    </Paper>
  )
}
