import { Checkbox, Radio, Stack, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { hasSucceeded } from '../../jobs/job-outcome.ts'
import { hasDocument } from '../../jobs/requests/job-result.ts'
import type { JobView } from '../api/job-view.ts'
import { useRead } from '../api/use-read.ts'
import { useSchedules } from '../schedules/use-schedules.ts'
import { PublishDialog } from './publish-dialog.tsx'

/** Publishes a job that has ended, or the results of a schedule. */
export function PublishJobDialog({
  kind,
  id,
  onClose,
}: {
  kind: 'jobs' | 'schedules'
  id: string
  onClose: () => void
}): ReactNode {
  const isJob = kind === 'jobs'
  const path = `/${kind}/${encodeURIComponent(id)}`
  const job = useRead<JobView>(['published-job', id], path, { enabled: isJob }).data
  const schedule = useSchedules().data?.find((each) => each.id === id)
  const [name, setName] = useState('')
  const [isWhole, setIsWhole] = useState(false)
  const [showsCode, setShowsCode] = useState(false)
  const hasResult = job !== undefined && hasDocument(job.kind) && hasSucceeded(job)
  const onlyResult = !isJob || (hasResult && !isWhole)
  const source = job ?? schedule?.request
  return (
    <PublishDialog
      route={`${path}/publish`}
      fields={source && { showsCode, ...(isJob && { onlyResult }) }}
      name={name}
      suggestion={undefined}
      isSource={({ current, managed }) => {
        if (!isJob) return managed?.schedule === id
        return onlyResult
          ? current?.source === job?.script
          : current?.source === null && current.job === id
      }}
      onName={setName}
      onClose={onClose}
    >
      {hasResult && (
        <Radio.Group
          label="What to publish"
          value={isWhole ? 'job' : 'result'}
          onChange={(value) => setIsWhole(value === 'job')}
        >
          <Stack gap="xs" mt="xs">
            <Radio value="result" label="Only the result" />
            <Radio value="job" label="The whole job" />
          </Stack>
        </Radio.Group>
      )}
      {schedule && (
        <Text size="sm">
          Readers get the last good result of {schedule.name}, with its date. A failed run changes
          nothing.
        </Text>
      )}
      {job && !onlyResult && (
        <Text size="sm">
          Readers see the arguments, code, output, record and result of {job.name}, but not its
          variables.
        </Text>
      )}
      {onlyResult && source?.kind === 'notebook' && (
        <CodeField checked={showsCode} onChange={setShowsCode} />
      )}
    </PublishDialog>
  )
}

export function CodeField({
  checked,
  onChange,
}: {
  checked: boolean
  onChange: (isOn: boolean) => void
}): ReactNode {
  return (
    <Checkbox
      label="Show the code"
      description="Readers can then copy the notebook to their own files."
      checked={checked}
      onChange={(event) => onChange(event.currentTarget.checked)}
    />
  )
}
