import { Button, Group, Text } from '@mantine/core'
import { IconPlayerStop, IconRotate } from '@tabler/icons-react'
import { type ReactNode, useState } from 'react'
import type { SweepJson } from '../../../api/jobs/sweep-json.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { useMe } from '../../api/queries.ts'
import { SmallButton } from '../../shell/buttons.tsx'
import { QuestionDialog } from '../../shell/question-dialog.tsx'
import { useSweepAction } from './use-sweep.ts'

type Sweep = Pick<SweepJson, 'id' | 'user' | 'name' | 'size' | 'counts'>

/** The actions for a sweep, each with its question. A `compact` row offers no repetition of all jobs. */
export function SweepButtons({
  sweep,
  compact = false,
}: {
  sweep: Sweep
  compact?: boolean
}): ReactNode {
  const isOwn = useMe().data?.user === sweep.user
  const send = useSweepAction(sweep.id)
  const [action, setAction] = useState<keyof ReturnType<typeof questionsAbout>>('stop')
  const [opened, setOpened] = useState(false)
  const { waiting, running, lost, failed, stopped } = sweep.counts
  const isOver = waiting + running + lost === 0
  const Action = compact ? SmallButton : Button
  const button = (name: typeof action, icon: ReactNode, label: string) => (
    <Action
      variant="default"
      leftSection={icon}
      onClick={() => {
        setAction(name)
        setOpened(true)
      }}
    >
      {label}
    </Action>
  )
  const { text, ...question } = questionsAbout(sweep)[action]
  return (
    <Group gap="xs">
      {!isOver && button('stop', <IconPlayerStop size={16} />, 'Stop…')}
      {isOwn &&
        failed + stopped > 0 &&
        button('run-again?failed=true', <IconRotate size={16} />, 'Repeat failed…')}
      {isOwn &&
        isOver &&
        !compact &&
        button('run-again', <IconRotate size={16} />, 'Run all again…')}
      <QuestionDialog
        {...question}
        dangerous={action === 'stop'}
        pending={send.isPending}
        error={send.error}
        opened={opened}
        onConfirm={() => send.mutate({ action }, { onSuccess: () => setOpened(false) })}
        onClose={() => setOpened(false)}
      >
        <Text>{text}</Text>
      </QuestionDialog>
    </Group>
  )
}

function questionsAbout({ name, size, counts }: Sweep) {
  const repeated = (count: number) =>
    `This submits ${formatCount(count, 'job')} with the current file. The earlier jobs keep their output.`
  return {
    stop: {
      title: `Stop ${name}?`,
      button: 'Stop sweep',
      text: 'Its waiting jobs are canceled, and the running ones get time to end. Their output so far is kept.',
    },
    'run-again?failed=true': {
      title: `Repeat the failed and stopped jobs of ${name}?`,
      button: 'Repeat',
      text: repeated(counts.failed + counts.stopped),
    },
    'run-again': {
      title: `Run all jobs of ${name} again?`,
      button: 'Run again',
      text: repeated(size),
    },
  }
}
