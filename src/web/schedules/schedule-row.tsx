import { Anchor, Switch, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useJob } from '../api/job-queries.ts'
import { formatMoment } from '../format/format-moment.ts'
import { formatLeft } from '../../system/formats/format-duration.ts'
import { JobSign } from '../jobs/job-sign.tsx'
import { ShortWarnings } from '../jobs/job-warnings.tsx'
import { KindIcon } from '../jobs/kind-icon.tsx'
import { WhatNote } from '../jobs/what-note.tsx'
import { PathNote } from '../list/path-note.tsx'
import rows from '../list/rows.module.css'
import { Ago } from '../shell/ago.tsx'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { FinePrint, RowName } from '../shell/texts.ts'
import { cronWords, ownTimeZone } from './cron-reading.ts'
import { ScheduleActions } from './schedule-actions.tsx'
import type { ScheduleView } from './schedule-view.ts'
import { useChangeSchedule, useSchedules } from './use-schedules.ts'
import { hasDocument } from '../../jobs/requests/job-result.ts'
import { FILE_MISSING } from '../../jobs/schedules/last-runs.ts'
import { RunHistory } from './run-history.tsx'

/** A schedule as a row, or as a card on a narrow screen. `now` is the server's time in ms. */
export function ScheduleRow({
  schedule,
  lacksFile,
  now,
  onGone,
}: {
  schedule: ScheduleView
  lacksFile: boolean
  now: number
  onGone: () => void
}): ReactNode {
  const { name, request, cron, follows, timeZone, enabled } = schedule
  const leader = useSchedules().data?.find(({ id }) => id === follows)
  const python = request.python ?? schedule.pythonEnvironment
  const change = useChangeSchedule()
  const shown = change.isPending ? change.variables.changes.enabled === true : enabled
  return (
    <tr role="row" className={`${card['row']} ${rows['row']}`} aria-label={name}>
      <td role="cell" className={rows['what']}>
        <div className={rows['whatInner']}>
          <KindIcon kind={request.kind} />
          <div className={rows['whatText']}>
            <RowName lineClamp={2}>{name}</RowName>
            <WhatNote job={request} />
            {lacksFile && (
              <Text size="xs" c="var(--mantine-color-error)">
                {FILE_MISSING} Choose the file under “Edit…”.
              </Text>
            )}
            {python != null && <PathNote title="Python" path={python} />}
            {request.r !== null && <PathNote title="R" path={request.r} />}
            {request.notify?.documentTo && (
              <FinePrint lineClamp={2}>To {request.notify.documentTo.join(', ')}</FinePrint>
            )}
            {hasDocument(request.kind) && (
              <Anchor component={Link} href={`/schedules/${schedule.id}/result`} size="sm">
                Latest result
              </Anchor>
            )}
          </div>
        </div>
      </td>
      <Cell className={rows['when']} label="When">
        {follows ? `After “${leader?.name ?? follows}”` : cronWords(cron)}
        <FinePrint>{follows || timeZone === ownTimeZone() ? '' : `${timeZone} time`}</FinePrint>
      </Cell>
      <Cell className={rows['when']} label="Next run">
        <NextRun schedule={schedule} now={now} />
      </Cell>
      <Cell className={rows['when']} label="Last run">
        <LastRun schedule={schedule} now={now} />
        <RunHistory runs={schedule.lastRuns ?? []} now={now} />
      </Cell>
      <Cell label="On">
        <Switch
          aria-label={`${name} is on`}
          checked={shown}
          disabled={change.isPending}
          onChange={(event) =>
            change.mutate({ schedule, changes: { enabled: event.currentTarget.checked } })
          }
        />
      </Cell>
      <td role="cell" className={card['actions']}>
        <ScheduleActions schedule={schedule} onGone={onGone} />
      </td>
    </tr>
  )
}

function NextRun({
  schedule: { nextAt, enabled, timeZone, follows },
  now,
}: {
  schedule: ScheduleView
  now: number
}): ReactNode {
  if (!enabled) return <Text c="dimmed">Off</Text>
  if (nextAt === null) return <Text c="dimmed">{follows ? 'After its next success' : 'Never'}</Text>
  const time = Date.parse(nextAt)
  const left = time - now
  return (
    <>
      <time dateTime={nextAt}>{formatMoment(time, now)}</time>
      {timeZone !== ownTimeZone() && <FinePrint title={ownTimeZone()}>your time</FinePrint>}
      <FinePrint>{left <= 0 ? 'now' : `in ${formatLeft(left)}`}</FinePrint>
    </>
  )
}

function LastRun({
  schedule: { lastAt, lastJob, lastProblem },
  now,
}: {
  schedule: ScheduleView
  now: number
}): ReactNode {
  return (
    <>
      {lastJob === null ? (
        <Text c="dimmed">Not yet</Text>
      ) : (
        <RunOf id={lastJob} now={now} at={lastAt} />
      )}
      {lastProblem !== null && (
        <Text size="xs" c="var(--mantine-color-error)" mt={4}>
          {lastProblem}
        </Text>
      )}
    </>
  )
}

function RunOf({ id, now, at }: { id: string; now: number; at: string | null }): ReactNode {
  const { data: job } = useJob(id)
  const time = job?.createdAt ?? at
  return (
    <>
      {job !== undefined && (
        <div>
          <JobSign job={job} />
        </div>
      )}
      <Anchor component={Link} href={`/jobs/${id}`} size="sm">
        {time === null ? 'Show job' : <Ago time={time} now={now} />}
      </Anchor>
      <ShortWarnings warnings={job?.warnings} />
    </>
  )
}
