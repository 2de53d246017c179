import { Button, Group, Loader, Stack, Text, VisuallyHidden } from '@mantine/core'
import { IconAlertTriangle, IconCheck, IconCircle, IconPlayerStop } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useStopSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { nodeNotice } from '../home/node-notice.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { useNow } from '../live/use-now.ts'
import { waitWords } from '../resources/outlook-words.ts'
import { Hint } from '../shell/texts.ts'
import type { OutputText } from './output-text.ts'
import { OutputView } from './output-view.tsx'
import { type StartStep, startSteps } from './start-steps.ts'
import styles from './start.module.css'

const SLOW_AFTER_MS = 20_000

const SIGNS: Readonly<Record<StartStep['status'], { sign: ReactNode; word: string }>> = {
  done: { sign: <IconCheck size={18} />, word: 'done' },
  current: { sign: <Loader size={16} className={styles['spinner']} />, word: 'in progress' },
  failed: { sign: <IconAlertTriangle size={18} />, word: 'failed' },
  waiting: { sign: <IconCircle size={18} />, word: 'waiting' },
}

/** The view of a starting session: its progress and the output of its IDE. */
export function StartingView({
  session,
  output,
}: {
  session: SessionView
  output: OutputText
}): ReactNode {
  const stop = useStopSession()
  const now = useNow(1000)
  // Not from `createdAt`, because the session may have been started again elsewhere.
  const elapsed = now - Date.parse(session.stateAt)
  const title = ideTitle(session)
  const waits = waitWords(session, now)
  const hasOutput = output.blocks.length > 0 || output.partial !== ''
  return (
    <Stack gap="lg">
      <StepsList steps={startSteps(session, title, hasOutput)} />
      <Text>
        {nodeNotice(session, now) ??
          waits ??
          session.reason ??
          'This page opens the session when it is ready.'}{' '}
        <Text component="span" c="dimmed">
          {formatElapsed(elapsed)} so far.
        </Text>
      </Text>
      {waits !== null && (
        <Hint>
          You can leave this page. The session starts when it is its turn, and your list of sessions
          shows when it is ready.
        </Hint>
      )}
      {waits === null && elapsed > SLOW_AFTER_MS && (
        <Hint>
          This takes longer than usual. You can leave this page. The session continues to start, and
          your list of sessions shows when it is ready.
        </Hint>
      )}
      <OutputView output={output} label={`Output of ${title}`} />
      <Group>
        <Button
          variant="default"
          leftSection={<IconPlayerStop size={18} />}
          loading={stop.isPending}
          onClick={() => stop.mutate({ session })}
        >
          Stop
        </Button>
        <Button component={Link} href="/" variant="subtle">
          Back to my sessions
        </Button>
      </Group>
    </Stack>
  )
}

/** The steps of a start, each with its status as an icon and as text for screen readers. */
function StepsList({ steps }: { steps: readonly StartStep[] }): ReactNode {
  return (
    <ol className={styles['steps']} aria-label="Progress">
      {steps.map(({ label, status }) => (
        <li
          key={label}
          data-status={status}
          aria-current={status === 'current' ? 'step' : undefined}
        >
          <span className={styles['stepSign']} aria-hidden>
            {SIGNS[status].sign}
          </span>
          {label}
          <VisuallyHidden>, {SIGNS[status].word}</VisuallyHidden>
        </li>
      ))}
    </ol>
  )
}
