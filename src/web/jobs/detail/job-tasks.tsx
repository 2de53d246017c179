import { Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import type { JobTask } from '../../../launcher/service/job.ts'
import { useStopTask } from '../../api/job-actions.ts'
import { useJobTasks } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { TinyButton } from '../../shell/buttons.tsx'
import { QuestionDialog } from '../../shell/question-dialog.tsx'
import { SectionTitle } from '../../shell/texts.ts'
import { JobSign } from '../job-sign.tsx'
import styles from './job.module.css'

/** The tasks of an array, each with its state and a button to stop it. */
export function JobTasks({ job }: { job: JobView }): ReactNode {
  const { data: tasks = [] } = useJobTasks(job)
  if (tasks.length === 0) return null
  return (
    <div>
      <SectionTitle mb="xs">Tasks</SectionTitle>
      <ul className={styles['tasks']} aria-label="Tasks" tabIndex={0}>
        {tasks.map((task) => (
          <li key={task.index}>
            <b>Task {task.index}</b>
            <JobSign job={{ ...task, desired: 'running' }} />
            <span>{task.reason}</span>
            {!isFinalJob(task.state) && !isFinalJob(job.state) && (
              <StopTask job={job} task={task} />
            )}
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
      <TinyButton aria-label={`Stop task ${index}…`} loading={stop.isSuccess} onClick={ask.open}>
        Stop…
      </TinyButton>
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
