import { Button, Checkbox, Modal, Stack, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { DEFAULT_ID } from '../../environments/language-version.ts'
import { nameProblem } from '../home/name-problem.ts'
import { JobFields } from '../jobs/new/job-fields.tsx'
import styles from '../jobs/new/new-job.module.css'
import { JOB_FIELDS } from '../jobs/new/job-draft.ts'
import { forgetError, problemsByField } from '../shell/problems-by-field.ts'
import { useJobChoices } from '../jobs/new/use-job-choices.ts'
import { useJobForm } from '../jobs/new/use-job-form.ts'
import { DialogButtons } from '../shell/buttons.tsx'
import { parseCronChoice, USUAL_CHOICE } from './cron-choice.ts'
import type { ScheduleView } from './schedule-view.ts'
import { type TimingDraft, toRules } from './timing-draft.ts'
import { TimingFields } from './timing-fields.tsx'
import { useChangeSchedule } from './use-schedules.ts'
import { Problem } from '../shell/load-problem.tsx'
import type { DialogProps } from '../shell/question-dialog.tsx'

const FIELDS = [...JOB_FIELDS, 'cron', 'follows', 'timeZone'] as const

export function EditScheduleDialog({
  schedule,
  opened,
  onClose,
}: DialogProps & { schedule: ScheduleView }): ReactNode {
  return (
    <Modal
      opened={opened}
      onClose={onClose}
      title={`Edit ${schedule.name}`}
      size="xl"
      closeOnClickOutside={false}
    >
      <EditForm schedule={schedule} onClose={onClose} />
    </Modal>
  )
}

function EditForm({
  schedule: latest,
  onClose,
}: {
  schedule: ScheduleView
  onClose: () => void
}): ReactNode {
  // The form sends all fields, so it must name the revision from which it was filled.
  const [schedule] = useState(latest)
  const { request, revision } = schedule
  const [name, setName] = useState(schedule.name)
  const [timing, setTiming] = useState<TimingDraft>(() => ({
    choice: schedule.follows ? USUAL_CHOICE : parseCronChoice(schedule.cron),
    follows: schedule.follows ?? null,
    timeZone: schedule.timeZone,
    missed: schedule.missed,
    overlap: schedule.overlap,
  }))
  const [keeps, setKeeps] = useState(true)
  const change = useChangeSchedule({ quiet: true })
  const choices = useJobChoices()
  const form = useJobForm(request, change.error, choices.data?.clusters)
  const reported = problemsByField(change.error, FIELDS)
  const isKeeping =
    request.script !== null &&
    request.kind !== 'r' &&
    request.python === null &&
    form.versions.wanted.python === null
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault()
    const rules = toRules(timing)
    if (change.isPending || !form.attempt() || rules === undefined) return
    const changes = {
      name: name.trim() || schedule.name,
      ...rules,
      request: { ...form.changes(request), ...(isKeeping && !keeps && { python: DEFAULT_ID }) },
    }
    change.mutate({ schedule, changes, revision }, { onSuccess: onClose })
  }
  return (
    <form onSubmit={onSubmit} onChange={forgetError(change)} noValidate>
      <Stack gap="lg">
        <TextInput
          label="Name of the schedule"
          value={name}
          error={nameProblem(name) ?? reported.fields.name}
          data-autofocus
          onChange={(event) => setName(event.currentTarget.value)}
        />
        <TimingFields
          own={schedule.id}
          timing={timing}
          onChange={(changes) => setTiming({ ...timing, ...changes })}
          problems={reported.fields}
        />
        <JobFields
          form={form}
          isSchedule
          choices={choices.data}
          unknownValues="Current values are not shown. Leave a value empty to keep it."
        />
        {isKeeping && (
          <Checkbox
            label={`Keep the Python environment ${schedule.pythonEnvironment ?? 'of its previous runs'}`}
            description="Otherwise, or if you change the folder, the schedule gets the environment that its folder has now."
            checked={keeps}
            onChange={(event) => setKeeps(event.currentTarget.checked)}
          />
        )}
        {reported.rest !== null && (
          <Problem title="The schedule could not be changed">{reported.rest}</Problem>
        )}
        <DialogButtons onCancel={onClose} className={styles['buttons']}>
          <Button type="submit" loading={change.isPending}>
            Save
          </Button>
        </DialogButtons>
      </Stack>
    </form>
  )
}
