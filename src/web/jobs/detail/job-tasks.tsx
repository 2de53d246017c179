import { Button, Text, Title } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import type { JobTask } from '../../../launcher/service/job.ts'
import { useStopTask } from '../../api/job-actions.ts'
import { useJobTasks } from '../../api/job-queries.ts'
import { isEnded } from '../../api/job-state.ts'
import type { JobView } from '../../api/job-view.ts'
import { QuestionDialog } from '../../shell/question-dialog.tsx'
import { JobSign } from '../job-sign.tsx'
import styles from './job.module.css'

/** The tasks of an array, each with its state and a button to stop it. */
export function JobTasks({ job }: { job: JobView }): ReactNode {
  const { data: tasks = [] } = useJobTasks(job)
  if (tasks.length === 0) return null
  return (
    <div>
      <Title order={2} size="h4" mb="xs">
        Tasks
      </Title>
      <ul className={styles['tasks']} aria-label="Tasks" tabIndex={0}>
        {tasks.map((task) => (
          <li key={task.index}>
            <b>Task {task.index}</b>
            <JobSign job={{ ...task, desired: 'running' }} />
            <span>{task.reason}</span>
            {!isEnded(task.state) && !isEnded(job.state) && <StopTask job={job} task={task} />}
          </li>
        ))}
      </ul>
    </div>
  )
}

function StopTask({ job, task: { index } }: { job: JobView; task: JobTask }): ReactNode {
  const stop = useStopTask(job, index)
  const [asking, ask] = useDisclosure(false)
  return (
    <>
      <Button
        variant="default"
        size="compact-sm"
        aria-label={`Stop task ${index}…`}
        loading={stop.isSuccess}
        onClick={ask.open}
      >
        Stop…
      </Button>
      <QuestionDialog
        title={`Stop task ${index}?`}
        button="Stop task"
        dangerous
        pending={stop.isPending}
        opened={asking}
        onConfirm={() => stop.mutate(undefined, { onSettled: ask.close })}
        onClose={ask.close}
      >
        <Text>The other tasks continue.</Text>
      </QuestionDialog>
    </>
  )
}
