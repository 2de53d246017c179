import { Button, Group } from '@mantine/core'
import { IconExternalLink, IconPlayerStop, IconProgress, IconRotate } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { isFinal } from '../../placement/session-state.ts'
import { useRestartSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { useOpenIn } from '../settings/use-open-in.ts'
import { LostActions } from './lost-actions.tsx'
import { EndedMenu, RunningMenu } from './session-menus.tsx'
import { useStop } from './stop-dialog.tsx'
import styles from '../list/rows.module.css'
import { useKeptFocus } from '../list/use-kept-focus.ts'
import { SmallButton } from '../shell/buttons.tsx'

export function SessionActions({ session }: { session: SessionView }): ReactNode {
  return (
    <Group gap={6} className={styles['buttons']} {...useKeptFocus(session.state)}>
      <ActionsOf session={session} />
    </Group>
  )
}

function ActionsOf({ session }: { session: SessionView }): ReactNode {
  if (isFinal(session.state)) return <EndedActions session={session} />
  if (session.state === 'Lost') return <LostActions session={session} size="compact-md" />
  return <RunningActions session={session} />
}

function RunningActions({ session }: { session: SessionView }): ReactNode {
  const { stop, isPending, dialog } = useStop(session)
  const openIn = useOpenIn()
  const label = labelOf(session)
  const stopping = session.state === 'Stopping'
  return (
    <>
      {(session.state === 'Active' || session.state === 'Idle') && (
        <Button
          component="a"
          href={session.url}
          {...openIn}
          size="compact-md"
          fz="sm"
          leftSection={<IconExternalLink size={16} />}
          aria-label={`Open ${label}`}
        >
          Open
        </Button>
      )}
      {session.state === 'Starting' && (
        <SmallButton
          component={Link}
          href={`/sessions/${session.id}`}
          variant="outline"
          leftSection={<IconProgress size={16} />}
          aria-label={`Progress of ${label}`}
        >
          Progress
        </SmallButton>
      )}
      {!stopping && (
        <SmallButton
          leftSection={<IconPlayerStop size={16} />}
          loading={isPending}
          onClick={stop}
          aria-label={`Stop ${label}`}
        >
          Stop
        </SmallButton>
      )}
      <RunningMenu session={session} />
      {dialog}
    </>
  )
}

function EndedActions({ session }: { session: SessionView }): ReactNode {
  const restart = useRestartSession()
  return (
    <>
      <SmallButton
        variant="outline"
        leftSection={<IconRotate size={16} />}
        loading={restart.isPending}
        onClick={() => restart.mutate(session)}
        aria-label={`Start again ${labelOf(session)}`}
      >
        Start again
      </SmallButton>
      <EndedMenu session={session} />
    </>
  )
}
