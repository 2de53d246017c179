import { Title, VisuallyHidden } from '@mantine/core'
import type { ReactNode, RefObject } from 'react'
import { Link } from 'wouter'
import { isFinal } from '../../placement/session-state.ts'
import { useSessions } from '../api/queries.ts'
import { useUnfinishedCount } from '../jobs/list/use-job-list.ts'
import { useSchedules } from '../schedules/use-schedules.ts'
import styles from './home-head.module.css'

export type HomeSection = 'sessions' | 'jobs' | 'schedules' | 'files' | 'publications'

const SECTION_TITLES: Readonly<Record<HomeSection, string>> = {
  sessions: 'Sessions',
  jobs: 'Jobs',
  schedules: 'Schedules',
  files: 'Files',
  publications: 'Publications',
}

/** The head of a part of the home page: tabs for all parts, each with a count, and the actions of this part. */
export function HomeHead({
  section,
  heading,
  children,
}: {
  section: HomeSection
  heading: RefObject<HTMLHeadingElement | null>
  children: ReactNode
}): ReactNode {
  return (
    <div className={styles['head']}>
      <Title order={1} ref={heading} tabIndex={-1} className={styles['title']}>
        {SECTION_TITLES[section]}
      </Title>
      <Tabs section={section} />
      <div className={styles['actions']}>{children}</div>
    </div>
  )
}

/** The tabs of the home page, above a page that is none of its parts. */
export function HomeNavigation(): ReactNode {
  return (
    <div className={styles['head']}>
      <Tabs />
    </div>
  )
}

function Tabs({ section }: { section?: HomeSection }): ReactNode {
  const sessions = useSessions().data?.filter(({ state }) => !isFinal(state)).length
  const jobs = useUnfinishedCount()
  const schedules = useSchedules().data?.filter(({ enabled }) => enabled).length
  return (
    <nav aria-label="Your work" className={styles['tabs']}>
      <Tab to="/" title="Sessions" isHere={section === 'sessions'}>
        <Count count={sessions} what="not ended" />
      </Tab>
      <Tab to="/jobs" title="Jobs" isHere={section === 'jobs'}>
        <Count count={jobs ?? undefined} what="running or waiting" />
      </Tab>
      <Tab to="/schedules" title="Schedules" isHere={section === 'schedules'}>
        <Count count={schedules} what="on" />
      </Tab>
      <Tab to="/files" title="Files" isHere={section === 'files'} />
      <Tab to="/publications" title="Publications" isHere={section === 'publications'} />
    </nav>
  )
}

function Tab({
  to,
  title,
  isHere,
  children,
}: {
  to: string
  title: string
  isHere: boolean
  children?: ReactNode
}): ReactNode {
  return (
    <Link href={to} className={styles['tab'] ?? ''} {...(isHere && { 'aria-current': 'page' })}>
      {title}
      {children}
    </Link>
  )
}

function Count({ count, what }: { count: number | string | undefined; what: string }): ReactNode {
  if (count === undefined || count === 0 || count === '0') return null
  return (
    <span className={styles['count']} title={`${count} ${what}`}>
      {count}
      <VisuallyHidden> {what}</VisuallyHidden>
    </span>
  )
}
