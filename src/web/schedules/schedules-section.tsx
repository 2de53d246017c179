import { Button, Paper, Stack, Text, Title } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconPlus } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { HomeHead } from '../home/home-head.tsx'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { ListLoading } from '../list/list-loading.tsx'
import { NewJobDialog } from '../jobs/new/job-dialogs.tsx'
import { useNow } from '../live/use-now.ts'
import { useSettings } from '../settings/use-settings.ts'
import { CardTable } from '../shell/card-table.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { useFocusRescue, usePageHeading } from '../shell/page.tsx'
import { ScheduleRow } from './schedule-row.tsx'
import type { ScheduleView } from './schedule-view.ts'
import { useSchedules, useSchedulesWithoutFile } from './use-schedules.ts'
import rows from '../list/rows.module.css'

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

const COLUMNS = ['Schedule', 'When', 'Next run', 'Last run', 'On'] as const

function ScheduleTable({
  schedules,
  onGone,
}: {
  schedules: readonly ScheduleView[]
  /** Called when the focused element may have been removed. */
  onGone: () => void
}): ReactNode {
  const now = useNow(10_000)
  const [{ density }] = useSettings()
  const missing = useSchedulesWithoutFile()
  return (
    <CardTable
      label="Schedules"
      columns={COLUMNS}
      hasActions
      className={rows['table']}
      data-density={density}
    >
      {schedules.map((schedule) => (
        <ScheduleRow
          key={schedule.id}
          schedule={schedule}
          lacksFile={missing.includes(schedule.id)}
          now={now}
          onGone={onGone}
        />
      ))}
    </CardTable>
  )
}
