import { type ReactNode, Suspense, useState } from 'react'
import type { JobView } from '../../api/job-view.ts'
import { useMe } from '../../api/queries.ts'
import { partLater } from '../../shell/load-later.tsx'
import styles from './job.module.css'

// Loaded on demand, because it needs the tables of encodings.
const SubmittedText = partLater(async () => (await import('./submitted-text.tsx')).SubmittedText)

/** Lets the owner of a job unfold the text of its file as it was submitted. */
export function JobText({ job }: { job: JobView }): ReactNode {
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
