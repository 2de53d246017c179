import { Group, Skeleton, Stack, Text, Button } from '@mantine/core'
import { type ReactNode, Suspense, useState } from 'react'
import { Link } from 'wouter'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import { ApiError } from '../../api/api.ts'
import { useJob, useJobUsage } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { useMe } from '../../api/queries.ts'
import { useNow } from '../../live/use-now.ts'
import { NoOutput, ReadingOutput } from '../../output/no-output.tsx'
import { OutputPanel } from '../../output/output-panel.tsx'
import { useJobOutput } from '../../output/use-job-output.ts'
import { MaintenanceNote } from '../../resources/maintenance-note.tsx'
import { TimeLimit } from '../../resources/time-limit.tsx'
import { CommandLine } from '../../shell/command-line.tsx'
import { partLater } from '../../shell/load-later.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { Announcement, PageTitle, usePageHeading } from '../../shell/page.tsx'
import { SectionTitle } from '../../shell/texts.ts'
import { JobSign } from '../job-sign.tsx'
import { JobWarnings } from '../job-warnings.tsx'
import { jobOutcome } from '../../../jobs/job-outcome.ts'
import { isStopping, describeJobState } from '../job-words.ts'
import { KindIcon } from '../kind-icon.tsx'
import { JobButtons } from './job-buttons.tsx'
import { JobFacts, JobSummary } from './job-facts.tsx'
import { JobLinks } from './job-links.tsx'
import { JobTasks } from './job-tasks.tsx'
import styles from './job.module.css'
import { nothingWords, removedWords } from './nothing-words.ts'
import { usagePoints } from './usage-points.ts'

/** The page of a job: its state, details, output and usage. */
export function JobPage({ id }: { id: string }): ReactNode {
  const { data, error, refetch } = useJob(id)
  const missing = error instanceof ApiError && error.code === 'JOB_NOT_FOUND'
  const job = missing ? undefined : data
  const title = missing ? 'Job not found' : (job?.name ?? 'Job')
  const heading = usePageHeading(title)
  return (
    <>
      <Group mb="md" gap="sm" justify="space-between">
        <Group gap="md">
          {job !== undefined && <KindIcon kind={job.kind} size={40} />}
          <PageTitle ref={heading}>{title}</PageTitle>
          {job !== undefined && <JobSign job={job} />}
        </Group>
        {job !== undefined && <JobButtons job={job} />}
      </Group>
      {missing && <MissingJob />}
      {job !== undefined && <JobDeps job={job} />}
      {job === undefined && error === null && <Skeleton height={320} radius="md" />}
      {job === undefined && error !== null && !missing && (
        <LoadProblem title="The job could not be loaded" error={error} onRetry={refetch} />
      )}
      <Announcement text={job === undefined ? '' : `${job.name} is ${stateWord(job)}.`} />
    </>
  )
}

function JobDeps({ job }: { job: JobView }): ReactNode {
  const now = useNow(10_000)
  const reason = describeJobState(job, now)
  const me = useMe().data
  // No role has a right to output.
  const isPrivate = me?.role === 'user' && job.user !== me.user
  return (
    <Stack gap="lg">
      {reason !== null && <Text>{reason}</Text>}
      <JobLinks job={job} />
      <JobWarnings warnings={job.warnings} />
      <TimeLimit work={job} now={now} />
      <MaintenanceNote work={job} now={now} />
      <JobSummary job={job} />
      {job.taskCount !== undefined && <JobTasks job={job} />}
      <div>
        <Group justify="space-between" mb="xs" gap="xs">
          <SectionTitle>Output</SectionTitle>
          {!isPrivate && (
            <div className={styles['command']}>
              <CommandLine command={`atelier job logs -f ${job.id}`} />
            </div>
          )}
        </Group>
        {isPrivate ? (
          <NoOutput>The output of this job is private. Ask {job.user} to show it to you.</NoOutput>
        ) : (
          <JobOutputSection job={job} />
        )}
      </div>
      <div>
        <SectionTitle mb="xs">Details</SectionTitle>
        <JobFacts job={job} />
      </div>
      <JobText job={job} />
      <UsageSection job={job} />
    </Stack>
  )
}

function stateWord(job: JobView): string {
  return isStopping(job) ? 'Stopping' : jobOutcome(job)
}

/** The output of a job, or the reason why there is none. */
function JobOutputSection({ job }: { job: JobView }): ReactNode {
  if (job.outputRemovedAt !== null) {
    return <NoOutput>{removedWords(job.outputRemovedAt, job.endedAt)}</NoOutput>
  }
  return <KeptOutput job={job} />
}

function KeptOutput({ job }: { job: JobView }): ReactNode {
  const output = useJobOutput(job.id)
  const { size, error } = output.state
  const ended = isFinalJob(job.state)
  if (size === null) {
    return error === null ? (
      <ReadingOutput />
    ) : (
      <NoOutput>The output could not be loaded: {error.message} Retrying…</NoOutput>
    )
  }
  if (size.lines === 0) return <NoOutput>{nothingWords(job)}</NoOutput>
  return (
    <OutputPanel
      jobId={job.id}
      output={output}
      startAtEnd={!ended || job.state !== 'Finished' || job.exitCode !== 0}
    />
  )
}

/** Explains why a job cannot be found. */
function MissingJob(): ReactNode {
  return (
    <Stack gap="lg" align="flex-start">
      <Text>The job ended long ago and was removed, or it belongs to another user.</Text>
      <Button component={Link} href="/jobs" variant="default">
        Go to my jobs
      </Button>
    </Stack>
  )
}

// Loaded on demand, because the chart library is large.
const UsageCharts = partLater(async () => (await import('./usage-charts.tsx')).UsageCharts)

/** The usage of a job over time; empty until there are two samples to draw a line between. */
function UsageSection({ job }: { job: JobView }): ReactNode {
  const { data: samples = [] } = useJobUsage(job)
  if (job.startedAt === null || samples.length < 2) return null
  return (
    <div>
      <SectionTitle mb="xs">Usage</SectionTitle>
      <div className={styles['usage']}>
        <Suspense fallback={null}>
          <UsageCharts points={usagePoints(samples, job.startedAt)} limits={job.limits} />
        </Suspense>
      </div>
    </div>
  )
}

// Loaded on demand, because it needs the tables of encodings.
const SubmittedText = partLater(async () => (await import('./submitted-text.tsx')).SubmittedText)

/** Lets the owner of a job unfold the text of its file as it was submitted. */
function JobText({ job }: { job: JobView }): ReactNode {
  const me = useMe().data?.user
  const [isOpen, setOpen] = useState(false)
  if (job.script === null || job.user !== me) return null
  return (
    <details className={styles['text']} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Submitted text</summary>
      <Suspense fallback={null}>{isOpen && <SubmittedText job={job} />}</Suspense>
    </details>
  )
}
