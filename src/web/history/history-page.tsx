import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { AdminHead } from '../admin/admin-head.tsx'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { HistoryList } from './history-list.tsx'
import { useMonth } from './use-history.ts'
import { HomeNavigation } from '../home/home-head.tsx'
import { formatCount } from '../../system/formats/format-count.ts'

/** The user's own history, with the usage of this month. */
export function HistoryPage(): ReactNode {
  const heading = usePageHeading('History')
  return (
    <>
      <HomeNavigation />
      <PageTitle ref={heading} mb="xs">
        History
      </PageTitle>
      <MonthUse />
      <HistoryList path="/history" everybody={false} />
    </>
  )
}

export function AdminHistoryPage(): ReactNode {
  return (
    <AdministratorsOnly right="view">
      <Everybodys />
    </AdministratorsOnly>
  )
}

function Everybodys(): ReactNode {
  const heading = usePageHeading('History')
  return (
    <>
      <AdminHead title="History" heading={heading} />
      <HistoryList path="/admin/history" everybody />
    </>
  )
}

function MonthUse(): ReactNode {
  const { data } = useMonth()
  if (data === undefined) return null
  const part = (count: number, what: string, seconds: number): string =>
    `${formatCount(count, what)} (${formatElapsed(seconds * 1000)})`
  const { sessions, jobs } = data
  return (
    <Text mb="md">
      This month: {part(sessions.count, 'session', sessions.seconds)},{' '}
      {part(jobs.count, 'job', jobs.seconds)}. Measured CPU time:{' '}
      {formatElapsed((sessions.cpuSeconds + jobs.cpuSeconds) * 1000)}.
    </Text>
  )
}
