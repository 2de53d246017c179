import { Button, Group, Stack, Text, Title } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useMe } from '../api/queries.ts'
import type { Me, SessionView } from '../api/session-view.ts'
import { clusterWords } from '../resources/outlook-words.ts'
import { CopyButton } from '../shell/copy-button.tsx'
import { Problem } from '../shell/load-problem.tsx'
import { StartAgainButton } from './ended-view.tsx'
import { LogText } from './log-text.tsx'

/** The view of a failed session: the reason, the last log lines, and the next steps. `log` is plain text. */
export function FailedView({ session, log }: { session: SessionView; log: string }): ReactNode {
  const me = useMe()
  return (
    <Stack gap="lg">
      <Problem title="The session failed">
        {session.reason ?? 'The IDE ended without an error message.'}
      </Problem>
      <div>
        <Title order={2} size="h5" mb={6}>
          Last lines of the log
        </Title>
        {log === '' ? (
          <Text c="dimmed">This session has no log.</Text>
        ) : (
          <LogText label="Last lines of the log" text={log} />
        )}
      </div>
      <Text>
        You can start the session again. If it fails again, copy the details and send them to your
        administrator.
      </Text>
      <Group>
        <StartAgainButton session={session} />
        <CopyButton text={failureDetails(session, me.data, log)} label="Copy details" size="sm" />
        <Button component={Link} href="/" variant="subtle">
          Back to my sessions
        </Button>
      </Group>
    </Stack>
  )
}

/** Writes the details of a failed session as text, for a message to an administrator. */
function failureDetails(session: SessionView, me: Me | undefined, log: string): string {
  return [
    `Atelier ${me?.version ?? ''} on ${me?.host ?? 'an unknown server'}`.replace('  ', ' '),
    `Session ${session.id} (${session.ide})${session.name === null ? '' : `: ${session.name}`}`,
    ...(session.cluster == null ? [] : [`Cluster: ${clusterWords(session)}`]),
    `State: ${session.state} since ${session.stateAt}, created ${session.createdAt}`,
    `Reason: ${session.reason ?? 'unknown'}`,
    '',
    log === '' ? 'No log.' : log,
  ].join('\n')
}
