import { Button, Group, Stack, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconHandStop, IconRotate } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useRestartSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { ForceStopDialog } from '../home/force-stop-dialog.tsx'
import { nodeNotice } from '../home/node-notice.ts'
import { useNow } from '../live/use-now.ts'

export function StoppingView({ session }: { session: SessionView }): ReactNode {
  const [asking, ask] = useDisclosure(false)
  const now = useNow(30_000)
  return (
    <Stack gap="lg">
      <Text>
        {nodeNotice(session, now) ?? session.reason ?? 'The IDE gets time to save and exit.'}
      </Text>
      <Group>
        <HomeButton />
        <Button variant="default" leftSection={<IconHandStop size={18} />} onClick={ask.open}>
          Force stop…
        </Button>
      </Group>
      <ForceStopDialog session={session} opened={asking} onClose={ask.close} />
    </Stack>
  )
}

export function StoppedView({ session }: { session: SessionView }): ReactNode {
  return (
    <Stack gap="lg">
      <Text>{session.reason ?? 'Your files are kept. You can start the session again.'}</Text>
      <Group>
        <StartAgainButton session={session} />
        <HomeButton />
      </Group>
    </Stack>
  )
}

export function StartAgainButton({ session }: { session: SessionView }): ReactNode {
  const restart = useRestartSession()
  return (
    <Button
      leftSection={<IconRotate size={18} />}
      loading={restart.isPending}
      onClick={() => restart.mutate(session)}
    >
      Start again
    </Button>
  )
}

/** Explains why a session cannot be found. */
export function MissingView(): ReactNode {
  return (
    <Stack gap="lg" align="flex-start">
      <Text>The session ended and was removed, or it belongs to another user.</Text>
      <HomeButton />
    </Stack>
  )
}

/** The view of a ready session that opens only on request, because its cluster has a warning. */
export function OpenAnyway({ session }: { session: SessionView }): ReactNode {
  return (
    <Group>
      <Button onClick={() => window.location.replace(session.url)}>Open the session anyway</Button>
      <Button component={Link} href="/" variant="subtle">
        Back to my sessions
      </Button>
    </Group>
  )
}

export function ReadyView({ session }: { session: SessionView }): ReactNode {
  return (
    <Text>
      Opening the session… If nothing happens, <a href={session.url}>open it here</a>.
    </Text>
  )
}

function HomeButton(): ReactNode {
  return (
    <Button component={Link} href="/" variant="default">
      Back to my sessions
    </Button>
  )
}
