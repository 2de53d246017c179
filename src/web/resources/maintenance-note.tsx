import { Button, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { useMoveSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { formatMoment } from '../format/format-moment.ts'
import { labelOf } from '../ides/ide-title.ts'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { FinePrint } from '../shell/texts.ts'
import styles from './resources.module.css'

/** Says when a maintenance ends a session or job; empty if none is announced. */
export function MaintenanceNote({
  work: { maintenance },
  now,
}: {
  work: { readonly maintenance?: { at: string; reason: string | null } | undefined }
  now: number
}): ReactNode {
  if (maintenance === undefined) return null
  const { at, reason } = maintenance
  return (
    <Text size="xs" mt={4} c="var(--atelier-warn)" fw={600} style={{ overflowWrap: 'anywhere' }}>
      <IconAlertTriangle size={14} className={styles['sign']} aria-hidden />
      Stops for maintenance at {formatMoment(Date.parse(at), now)}
      {reason !== null && `: ${reason}`}
    </Text>
  )
}

/** Says what a maintenance does to a session and offers to move it, or says what the last one has cost. */
export function SessionMaintenance({
  session,
  now,
}: {
  session: SessionView
  now: number
}): ReactNode {
  const [asking, ask] = useDisclosure(false)
  const move = useMoveSession()
  const { maintenance, resumed, lastUsedAt, stateAt } = session
  const label = labelOf(session)
  // Once the owner has opened the session, its IDE has said it.
  const lost = lastUsedAt <= stateAt ? resumed : undefined
  const text = maintenance ? `It then starts again. ${maintenance.keeps}` : lost
  if (text === undefined) return null
  return (
    <>
      <MaintenanceNote work={session} now={now} />
      <FinePrint mt={4}>{text}</FinePrint>
      {maintenance?.canMove && (
        <Button
          size="compact-xs"
          variant="default"
          mt={4}
          onClick={ask.open}
          aria-label={`Move now: ${label}`}
        >
          Move now
        </Button>
      )}
      <QuestionDialog
        title={`Move ${label} now?`}
        button="Move now"
        problem="The session could not be moved"
        pending={move.isPending}
        error={move.error}
        opened={asking}
        onConfirm={() => move.mutate(session, { onSettled: (moved) => moved && ask.close() })}
        onClose={ask.close}
      >
        <Text>
          The session stops, and starts on another server at the same address. {maintenance?.keeps}
        </Text>
      </QuestionDialog>
    </>
  )
}
