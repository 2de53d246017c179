import { Modal, Skeleton, Stack } from '@mantine/core'
import type { ComponentProps, ReactNode } from 'react'
import { DEFAULT_ID } from '../../../environments/language-version.ts'
import { useJob } from '../../api/job-queries.ts'
import { useSession } from '../../api/queries.ts'
import { LoadProblem } from '../../shell/load-problem.tsx'
import type { DialogProps } from '../../shell/question-dialog.tsx'
import type { JobDraft } from './job-draft.ts'
import { JobForm } from './job-form.tsx'

/** The dialog for a new job or schedule, which may start as a copy of another job. */
export function NewJobDialog({
  opened,
  scheduled,
  like,
  start,
  session = null,
  onClose,
}: DialogProps & {
  scheduled: boolean
  /** The id of the job to copy; null for an empty form. */
  like: string | null
  /** Fields that an empty form starts with. */
  start?: Partial<JobDraft> | undefined
  /** The id of the session whose Python, R and resources the form starts with. */
  session?: string | null
}): ReactNode {
  return (
    <Modal
      opened={opened}
      onClose={onClose}
      title={scheduled ? 'New schedule' : like === null ? 'New job' : 'Run again with changes'}
      size="xl"
      // A click outside must not discard typed text.
      closeOnClickOutside={false}
    >
      {like !== null ? (
        <LikeJob id={like} onClose={onClose} />
      ) : session !== null ? (
        <LikeSession id={session} start={start} scheduled={scheduled} onClose={onClose} />
      ) : (
        <JobForm like={null} start={start} scheduled={scheduled} onClose={onClose} />
      )}
    </Modal>
  )
}

function LikeJob({ id, onClose }: { id: string; onClose: () => void }): ReactNode {
  const { data, error, refetch } = useJob(id)
  if (data !== undefined) {
    // What the script has added would otherwise replace its lines.
    return <JobForm like={{ ...data, ...data.chosen }} scheduled={false} onClose={onClose} />
  }
  if (error !== null) {
    return <LoadProblem title="The job could not be loaded" error={error} onRetry={refetch} />
  }
  return <Loading />
}

function LikeSession({
  id,
  ...form
}: { id: string } & Omit<ComponentProps<typeof JobForm>, 'like'>): ReactNode {
  const { data, error, refetch } = useSession(id)
  if (data !== undefined) {
    const python = data.python === DEFAULT_ID ? null : data.python
    return <JobForm like={null} programs={{ ...data, python }} {...form} />
  }
  if (error !== null) {
    return <LoadProblem title="The session could not be loaded" error={error} onRetry={refetch} />
  }
  return <Loading />
}

function Loading(): ReactNode {
  return (
    <Stack gap="sm" aria-busy>
      <Skeleton height={36} radius="md" />
      <Skeleton height={64} radius="md" />
      <Skeleton height={64} radius="md" />
    </Stack>
  )
}
