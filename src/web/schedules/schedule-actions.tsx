import { Group, Menu, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconEdit, IconHistory, IconPlayerPlay, IconShare2, IconTrash } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { hasDocument } from '../../jobs/requests/job-result.ts'
import { publishAddress } from '../publications/addresses.ts'
import { MoreMenu } from '../list/more-menu.tsx'
import rows from '../list/rows.module.css'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { EditScheduleDialog } from '../jobs/new/job-dialogs.tsx'
import type { ScheduleView } from './schedule-view.ts'
import { useDeleteSchedule, useRunSchedule } from './use-schedules.ts'

export function ScheduleActions({
  schedule,
  onGone,
}: {
  schedule: ScheduleView
  onGone: () => void
}): ReactNode {
  const { id, name } = schedule
  const run = useRunSchedule()
  const [editing, edit] = useDisclosure(false)
  const [asking, ask] = useDisclosure(false)
  const remove = useDeleteSchedule(ask.close)
  return (
    <Group gap={6} className={rows['buttons']}>
      <SmallButton
        leftSection={<IconPlayerPlay size={16} />}
        loading={run.isPending}
        onClick={() => run.mutate(schedule)}
        aria-label={`Run now: ${name}`}
      >
        Run now
      </SmallButton>
      <MoreMenu name={name} width={200}>
        <Menu.Item
          component={Link}
          href={`/jobs?schedule=${id}`}
          leftSection={<IconHistory size={16} />}
        >
          Show runs
        </Menu.Item>
        {hasDocument(schedule.request.kind) && (
          <Menu.Item
            component={Link}
            href={publishAddress({ schedule: id })}
            leftSection={<IconShare2 size={16} />}
          >
            Publish…
          </Menu.Item>
        )}
        <Menu.Item leftSection={<IconEdit size={16} />} onClick={edit.open}>
          Edit…
        </Menu.Item>
        <Menu.Item
          c="var(--mantine-color-error)"
          leftSection={<IconTrash size={16} />}
          onClick={ask.open}
        >
          Delete…
        </Menu.Item>
      </MoreMenu>
      <EditScheduleDialog schedule={schedule} opened={editing} onClose={edit.close} />
      <QuestionDialog
        title={`Delete the schedule ${name}?`}
        button="Delete"
        dangerous
        pending={remove.isPending}
        error={remove.error}
        problem="The schedule could not be deleted"
        opened={asking}
        onConfirm={() => remove.mutate(schedule)}
        onClose={ask.close}
        onGone={onGone}
      >
        <Text>
          The schedule starts no further jobs. Its earlier jobs stay in your list, and a running one
          continues.
        </Text>
      </QuestionDialog>
    </Group>
  )
}
