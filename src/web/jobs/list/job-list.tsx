import { Button, Group, Text, Paper, Stack, Title } from '@mantine/core'
import { useDeferredValue, useMemo, useRef, type ReactNode } from 'react'
import type { JobView } from '../../api/job-view.ts'
import { useMe } from '../../api/queries.ts'
import { RequestKeys } from '../../api/request-keys.ts'
import { useServices } from '../../api/services.tsx'
import { useShortcuts } from '../../keyboard/use-shortcuts.ts'
import type { Bulk } from '../../list/bulk.ts'
import { ListLoading } from '../../list/list-loading.tsx'
import { NoMatch } from '../../list/no-match.tsx'
import { SelectionBar } from '../../list/selection-bar.tsx'
import { useSelection } from '../../list/use-selection.ts'
import { changedJobs, useAnnouncedChanges } from '../../live/use-announced-changes.ts'
import { useSchedules } from '../../schedules/use-schedules.ts'
import { CommandLine } from '../../shell/command-line.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { Announcement } from '../../shell/page.tsx'
import { SmallButton } from '../../shell/buttons.tsx'
import { Hint } from '../../shell/texts.ts'
import { useJobChoices } from '../new/use-job-choices.ts'
import { computes, isMeant, JOB_ACTIONS, JOB_WORDS, type JobAction } from './job-bulk.ts'
import { JobFilterBar } from './job-filter-bar.tsx'
import { isHiding, NO_FILTER, type JobFilter } from './job-filter.ts'
import { JobTable } from './job-table.tsx'
import { useJobList } from './use-job-list.ts'

/** The jobs that match a filter, with search, filters and selection. */
export function JobList({
  filter: wanted,
  onFilter,
  onFocusLost,
}: {
  filter: JobFilter
  onFilter: (changes: Partial<JobFilter>) => void
  /** Called when the focused element may have been removed. */
  onFocusLost: () => void
}): ReactNode {
  const filter = useDeferredValue(wanted)
  const list = useJobList(filter)
  const jobs = list.jobs ?? []
  const singleJobs = useMemo(
    () => list.jobs?.filter(({ sweep }) => sweep === undefined) ?? [],
    [list.jobs],
  )
  const selection = useSelection(singleJobs)
  const bulk = useJobBulk()
  const me = useMe().data
  const choices = useJobChoices().data
  const announcement = useAnnouncedChanges(singleJobs, changedJobs)
  const search = useRef<HTMLInputElement>(null)
  useShortcuts({ '/': () => search.current?.focus() })
  const isEmpty = list.jobs !== undefined && jobs.length === 0
  if (isEmpty && !isHiding(filter) && !isHiding(wanted) && filter.user === null) {
    // An administrator without jobs can still look at the jobs of others.
    return (
      <>
        <EmptyJobs />
        {me?.role === 'administrator' && (
          <Button mt="md" variant="subtle" onClick={() => onFilter({ user: '*' })}>
            Show all users' jobs
          </Button>
        )}
      </>
    )
  }
  const showAll = (): void => {
    onFilter({ ...NO_FILTER, user: wanted.user })
    search.current?.focus()
  }
  return (
    <>
      {wanted.schedule !== null && (
        <ScheduleNotice id={wanted.schedule} onClear={() => onFilter({ schedule: null })} />
      )}
      <JobFilterBar
        filter={wanted}
        onChange={onFilter}
        search={search}
        clusters={choices?.clusters.map(({ name }) => name) ?? []}
        isAdministrator={me?.role === 'administrator'}
      />
      <LoadProblem
        title={
          list.jobs === undefined ? 'Your jobs could not be loaded' : 'This may be out of date'
        }
        error={list.error}
        onRetry={list.retry}
      />
      {list.jobs === undefined && list.error === null && <ListLoading what="jobs" />}
      {list.jobs !== undefined && (
        <SelectionBar
          bulk={bulk}
          shown={singleJobs.length}
          count={countOf(list)}
          selected={selection.selected}
          onSelectAll={selection.all}
          onClear={selection.clear}
          onGone={onFocusLost}
        />
      )}
      {isEmpty ? (
        <NoMatch noun="job" onClear={showAll}>
          {isHiding(filter) ? 'The search and the filters hide all jobs.' : 'There are no jobs.'}
        </NoMatch>
      ) : (
        list.jobs !== undefined && (
          <JobTable
            jobs={jobs}
            withUser={filter.user !== null}
            selected={selection.ids}
            onSelect={selection.toggle}
          />
        )
      )}
      {list.hasMore && (
        <Group mt="md" gap="md">
          <Button variant="default" loading={list.loadingMore} onClick={list.loadMore}>
            Show more
          </Button>
          <Hint>There are older jobs.</Hint>
        </Group>
      )}
      <Announcement text={announcement} />
    </>
  )
}

function countOf({ jobs = [], unfinished, hasMore }: ReturnType<typeof useJobList>): string {
  const all = jobs.length === 1 && !hasMore ? '1 job' : `${jobs.length}${hasMore ? '+' : ''} jobs`
  return unfinished === 0 ? all : `${unfinished} running or waiting, ${all}`
}

/** Explains jobs to a user who has none. */
function EmptyJobs(): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start" maw={620}>
        <Title order={2} size="h3">
          Run your first job
        </Title>
        <Text>
          A job is a script or notebook that runs on the server until it is done, such as an
          analysis that takes all night, a report or a model. It works with your files, under your
          own account. You can close your sessions and your browser.
        </Text>
        <Text>
          Here you see its state, output and usage, and you can stop it or run it again. A schedule
          runs it automatically.
        </Text>
        <Text>Click New job above, or type this in a terminal of any session:</Text>
        <CommandLine command="atelier job submit script.R" />
      </Stack>
    </Paper>
  )
}

/** Says that the list shows only the runs of a schedule, with a button to show all jobs. */
function ScheduleNotice({ id, onClear }: { id: string; onClear: () => void }): ReactNode {
  const name = useSchedules().data?.find((schedule) => schedule.id === id)?.name
  return (
    <Group gap="md" mb="sm">
      <Text>{name === undefined ? 'Runs of a schedule' : `Runs of the schedule “${name}”`}</Text>
      <SmallButton onClick={onClear}>Show all jobs</SmallButton>
    </Group>
  )
}

function useJobBulk(): Bulk<JobView, JobAction> {
  const { api, jobs } = useServices()
  const me = useMe().data?.user
  // With these keys a retried request does not run a job twice.
  const keys = useRef(new Map<string, RequestKeys>())
  return {
    noun: 'job',
    actions: JOB_ACTIONS,
    words: JOB_WORDS,
    labelOf: ({ name }) => name,
    isMeant: (action, job) => isMeant(action, job, me),
    computes,
    latest: (job) => jobs.latest(job.id) ?? job,
    act: async (action, { id }) => {
      if (action !== 'again') {
        const body = { force: action === 'force' }
        await jobs.apply(await api.request<JobView>('POST', `/jobs/${id}/stop`, { body }))
        return
      }
      const own = keys.current.get(id) ?? new RequestKeys()
      keys.current.set(id, own)
      const idempotencyKey = own.of(id)
      const job = await api.request<JobView>('POST', `/jobs/${id}/run-again`, { idempotencyKey })
      own.done()
      await jobs.apply(job)
    },
  }
}
