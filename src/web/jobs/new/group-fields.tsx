import { Checkbox, NumberInput, Stack, Textarea } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { MAX_RETRIES } from '../../../jobs/workbench-job.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import type { JobView } from '../../api/job-view.ts'
import { useItems } from '../../api/use-read.ts'
import styles from './new-job.module.css'
import { readSweep } from './sweep-draft.ts'
import type { JobForm } from './use-job-form.ts'

const UNFINISHED = '/jobs?state=Pending,Running,Suspended&onePerSweep=true&limit=20'

/** The fields for a sweep, for earlier jobs and for retries. A schedule has only the last. */
export function GroupFields({
  form,
  isSchedule,
}: {
  form: JobForm
  isSchedule: boolean
}): ReactNode {
  const { draft, change, problems } = form
  const [opened, setOpened] = useState(draft.retries + draft.after.length > 0)
  const isOpen = opened || (problems.sweep ?? problems.after) !== undefined
  const { table } = readSweep(draft.sweep)
  return (
    <details
      className={styles['more']}
      open={isOpen}
      onToggle={(event) => setOpened(event.currentTarget.open)}
    >
      <summary>{isSchedule ? 'Retries' : 'Sweep, earlier jobs and retries'}</summary>
      {isOpen && (
        <div className={styles['moreInner']}>
          {!isSchedule && (
            <Textarea
              label={table ? `Sweep of ${formatCount(table.rows.length, 'job')}` : 'Sweep'}
              description="One list of values on each line, for a job with each combination. A value replaces its {name} in the arguments, or else follows them."
              placeholder={'alpha=0.1,0.5,1\nseed=1..10'}
              rows={3}
              spellCheck={false}
              value={draft.sweep}
              error={problems.sweep}
              onChange={(event) => change({ sweep: event.currentTarget.value })}
            />
          )}
          {!isSchedule && <AfterField form={form} />}
          <NumberInput
            label="Retries"
            description="How often the job is repeated after a failure, a reboot or a maintenance."
            placeholder="None"
            hideControls
            min={0}
            max={MAX_RETRIES}
            allowDecimal={false}
            allowNegative={false}
            value={draft.retries || ''}
            onChange={(retries) => change({ retries: typeof retries === 'number' ? retries : 0 })}
          />
        </div>
      )}
    </details>
  )
}

/** Offers the jobs and sweeps that have not ended, and keeps those that are chosen. */
function AfterField({ form: { draft, change, problems } }: { form: JobForm }): ReactNode {
  const { data: jobs = [] } = useItems<JobView>(['earlier-jobs'], UNFINISHED, { staleTime: 0 })
  const names = new Map(draft.after.map((id) => [id, 'Earlier job']))
  for (const { id, sweep, firstJob, name } of jobs) names.set(sweep?.id ?? firstJob ?? id, name)
  return (
    <Checkbox.Group
      label="Start after"
      description={
        names.size === 0
          ? 'You have no job that runs or waits.'
          : 'The job waits until all of these have succeeded.'
      }
      value={[...draft.after]}
      error={problems.after}
      onChange={(after) => change({ after })}
    >
      <Stack gap="xs" mt="xs">
        {[...names].map(([id, name]) => (
          <Checkbox key={id} value={id} label={`${name} (${id})`} />
        ))}
      </Stack>
    </Checkbox.Group>
  )
}
