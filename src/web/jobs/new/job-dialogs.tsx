import { type ComponentType, type ReactNode, Suspense } from 'react'
import { partLater } from '../../shell/load-later.tsx'

// The form of a job is large, so the home page shows its lists before it loads these dialogs.
export const NewJobDialog = later(async () => (await import('./new-job-dialog.tsx')).NewJobDialog)

export const EditScheduleDialog = later(
  async () => (await import('../../schedules/edit-schedule-dialog.tsx')).EditScheduleDialog,
)

function later<P extends object>(load: () => Promise<ComponentType<P>>): (props: P) => ReactNode {
  const Dialog = partLater(load)
  return (props) => (
    <Suspense fallback={null}>
      <Dialog {...props} />
    </Suspense>
  )
}
