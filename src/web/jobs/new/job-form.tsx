import { Alert, Button, Checkbox, Stack } from '@mantine/core'
import { IconInfoCircle } from '@tabler/icons-react'
import { useMutation, useQueryClient, type UseMutationResult } from '@tanstack/react-query'
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react'
import { useLocation } from 'wouter'
import type { SweepJson } from '../../../api/jobs/sweep-json.ts'
import type { SweepTable } from '../../../jobs/groups/sweep-values.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { usePostOnce } from '../../api/use-read.ts'
import { USUAL_CHOICE } from '../../schedules/cron-choice.ts'
import { ownTimeZone } from '../../schedules/cron-reading.ts'
import { type TimingDraft, toRules } from '../../schedules/timing-draft.ts'
import { TimingFields } from '../../schedules/timing-fields.tsx'
import { useCreateSchedule } from '../../schedules/use-schedules.ts'
import { DialogButtons } from '../../shell/buttons.tsx'
import { Hint } from '../../shell/texts.ts'
import {
  baseName,
  JOB_FIELDS,
  type JobDraft,
  type KnownRequest,
  type JobBody,
} from './job-draft.ts'
import { JobFields } from './job-fields.tsx'
import { jobsLeft, type JobsLeft } from './jobs-left.ts'
import styles from './new-job.module.css'
import { forgetError, problemsByField } from '../../shell/problems-by-field.ts'
import { readSweep } from './sweep-draft.ts'
import { useJobChoices } from './use-job-choices.ts'
import { type JobPrograms, useJobForm } from './use-job-form.ts'
import { Problem } from '../../shell/load-problem.tsx'

const FIELDS = [...JOB_FIELDS, 'cron', 'follows', 'timeZone'] as const

export function JobForm({
  like,
  start,
  programs,
  scheduled: scheduledFirst,
  onClose,
}: {
  /** The job to copy; null for an empty form. */
  like: KnownRequest | null
  /** Fields that an empty form starts with. */
  start?: Partial<JobDraft> | undefined
  /** The versions and resources that an empty form starts with. */
  programs?: JobPrograms
  /** True for a schedule, whose times then come first. */
  scheduled: boolean
  onClose: () => void
}): ReactNode {
  const [scheduled, setScheduled] = useState(scheduledFirst)
  const [timing, setTiming] = useState<TimingDraft>(() => ({
    choice: USUAL_CHOICE,
    follows: null,
    timeZone: ownTimeZone(),
    missed: 'skip',
    overlap: 'skip',
  }))
  const submit = useSubmitJob()
  const create = useCreateSchedule(onClose)
  const sending = scheduled ? create : submit
  const choices = useJobChoices({ watched: true })
  const form = useJobForm(like, sending.error, choices.data?.clusters, start, programs)
  const reported = problemsByField(sending.error, FIELDS)
  const left = choices.data === undefined ? null : jobsLeft(choices.data.limits)
  const element = useRef<HTMLFormElement>(null)
  const [attempts, setAttempts] = useState(0)
  useEffect(() => {
    if (attempts === 0 && sending.error === null) return
    // The problem may be outside the visible part of the form.
    const first = element.current?.querySelector<HTMLElement>('[aria-invalid="true"]')
    if (first != null) first.focus()
    else if (sending.error !== null) {
      element.current?.querySelector('[role="alert"]')?.scrollIntoView({ block: 'nearest' })
    }
  }, [attempts, sending.error])

  const onSubmit = (event: FormEvent): void => {
    event.preventDefault()
    if (sending.isPending) return
    setAttempts(attempts + 1)
    if (!form.attempt()) return
    const body = form.body()
    if (!scheduled) {
      const { after, sweep } = form.draft
      const request = { ...body, ...(after.length > 0 && { after }) }
      if (left?.isReached !== true) submit.mutate({ request, table: readSweep(sweep).table })
      return
    }
    const rules = toRules(timing)
    if (rules === undefined) return
    const name = body.name ?? baseName(body.script ?? body.command ?? '')
    create.mutate({ name, ...rules, enabled: true, request: body })
  }

  const timingFields = (
    <TimingFields
      timing={timing}
      onChange={(changes) => setTiming({ ...timing, ...changes })}
      problems={reported.fields}
    />
  )
  return (
    <form ref={element} onSubmit={onSubmit} onChange={forgetError(sending)} noValidate>
      <Stack gap="lg">
        {!scheduled && left !== null && <JobsNotice left={left} />}
        {scheduledFirst && timingFields}
        <JobFields
          form={form}
          isSchedule={scheduled}
          choices={choices.data}
          unknownValues="Earlier values are not shown. Type them again, or use Run again, which keeps them."
        />
        {!scheduledFirst && (
          <div className={styles['section']}>
            <Checkbox
              label="Run on a schedule"
              description="Run the job repeatedly instead of once now."
              checked={scheduled}
              disabled={form.draft.sweep.trim() !== '' || form.draft.after.length > 0}
              onChange={(event) => setScheduled(event.currentTarget.checked)}
            />
            {scheduled && <Stack mt="md">{timingFields}</Stack>}
          </div>
        )}
        {reported.rest !== null && (
          <Problem
            title={
              scheduled ? 'The schedule could not be created' : 'The job could not be submitted'
            }
          >
            {reported.rest}
          </Problem>
        )}
        <DialogButtons onCancel={onClose} className={styles['buttons']}>
          <Button
            type="submit"
            disabled={!scheduled && left?.isReached === true}
            loading={sending.isPending || form.programs.awaitsKernel}
          >
            {scheduled ? 'Create schedule' : left?.waits === true ? 'Queue job' : 'Run job'}
          </Button>
        </DialogButtons>
      </Stack>
    </form>
  )
}

/** Warns that a limit is near, that the new job will wait, or that no further job is possible. */
function JobsNotice({ left: { isReached, waits, text } }: { left: JobsLeft }): ReactNode {
  if (text === null) return null
  if (!isReached && !waits) {
    return <Hint>{text}</Hint>
  }
  return (
    <Alert
      color={isReached ? 'var(--atelier-warn)' : 'var(--atelier-busy)'}
      icon={<IconInfoCircle />}
      title={isReached ? 'You cannot submit another job now' : 'The job will not start immediately'}
      role="status"
    >
      {text}
    </Alert>
  )
}

interface Submission {
  readonly request: JobBody
  /** The values of a sweep. */
  readonly table: SweepTable | undefined
}

/** Submits a job or a sweep, and opens its page. The caller reports a failure. */
function useSubmitJob(): UseMutationResult<JobView | SweepJson, Error, Submission> {
  const { jobs } = useServices()
  const queries = useQueryClient()
  const [, navigate] = useLocation()
  const post = usePostOnce<JobView | SweepJson>()
  return useMutation({
    // The request may contain secrets, so it is not kept.
    gcTime: 0,
    mutationFn: ({ request, table }: Submission) =>
      table ? post('/sweeps', { request, ...table }) : post('/jobs', request),
    onSuccess: async (work) => {
      void queries.invalidateQueries({ queryKey: ['job-choices'] })
      if ('counts' in work) return navigate(`/sweeps/${work.id}`)
      await jobs.apply(work)
      navigate(`/jobs/${work.id}`)
    },
  })
}
