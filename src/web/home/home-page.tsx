import type { ReactNode } from 'react'
import { DiskUse } from '../disks/disk-use.tsx'
import { JobsSection } from '../jobs/list/jobs-section.tsx'
import { Projects } from '../projects/projects.tsx'
import { UnsavedNotebooks } from '../projects/unsaved-notebooks.tsx'
import { FailingPublications } from '../publications/failing-publications.tsx'
import { FailingSchedules } from '../schedules/failing-schedules.tsx'
import { SchedulesSection } from '../schedules/schedules-section.tsx'
import { SharedApps } from '../web-apps/shared-apps.tsx'
import type { HomeSection } from './home-head.tsx'
import { SessionsSection } from './sessions-section.tsx'

/** The home page: sessions, jobs or schedules, each at its own address. */
export function HomePage({
  section,
}: {
  section: Exclude<HomeSection, 'files' | 'publications'>
}): ReactNode {
  return (
    <>
      {section === 'sessions' && (
        <>
          <DiskUse isAlert />
          <FailingSchedules />
          <FailingPublications />
          <SessionsSection />
          <UnsavedNotebooks />
          <SharedApps />
          <Projects />
          <DiskUse />
        </>
      )}
      {section === 'jobs' && <JobsSection />}
      {section === 'schedules' && <SchedulesSection />}
    </>
  )
}
