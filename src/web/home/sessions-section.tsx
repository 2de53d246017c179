import { Button, Paper, Stack, Text, Title } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconPlayerPlay, IconPlus } from '@tabler/icons-react'
import { type ReactNode, useCallback, useEffect } from 'react'
import { useCreateSession } from '../api/actions.ts'
import { useIdes, useLimits, useSessions, useVersions } from '../api/queries.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { ListLoading } from '../list/list-loading.tsx'
import { changedStates, useAnnouncedChanges } from '../live/use-announced-changes.ts'
import { allowedIdes } from '../new-session/allowed-ides.ts'
import { NewSessionDialog } from '../new-session/new-session-dialog.tsx'
import { knownIde } from '../new-session/remembered-ide.ts'
import { firstVersion } from '../new-session/remembered-version.ts'
import { sessionsLeft } from '../new-session/sessions-left.ts'
import { usualVersions } from '../new-session/usual-versions.ts'
import { useSettings } from '../settings/use-settings.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Announcement, usePageHeading } from '../shell/page.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { HomeHead } from './home-head.tsx'
import { SessionList } from './session-list.tsx'

export function SessionsSection(): ReactNode {
  const heading = usePageHeading('Sessions')
  const { data: sessions, error, refetch } = useSessions()
  const [choosing, choose] = useDisclosure(false)
  const announcement = useAnnouncedChanges(sessions, changedStates)
  const count = sessions?.length
  const empty = count === 0
  const rescueFocus = useCallback(() => {
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true })
  }, [heading])
  // The row with the focus may have been removed.
  useEffect(rescueFocus, [count, rescueFocus])
  useShortcuts({ n: choose.open })
  return (
    <>
      <HomeHead section="sessions" heading={heading}>
        {!empty && (
          <>
            <QuickStart />
            <Button leftSection={<IconPlus size={18} />} onClick={choose.open}>
              New session
            </Button>
          </>
        )}
      </HomeHead>
      {sessions === undefined && error === null && <ListLoading what="sessions" />}
      {error !== null && (
        <LoadProblem
          title={
            sessions === undefined ? 'Your sessions could not be loaded' : 'This may be out of date'
          }
          error={error}
          onRetry={refetch}
        />
      )}
      {empty && <EmptyHome onNew={choose.open} />}
      {sessions !== undefined && !empty && (
        <SessionList sessions={sessions} onFocusLost={rescueFocus} />
      )}
      <NewSessionDialog opened={choosing} onClose={choose.close} />
      <Announcement text={announcement} />
    </>
  )
}

/** Explains sessions to a user who has none. */
function EmptyHome({ onNew }: { onNew: () => void }): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start" maw={620}>
        <Title order={2} size="h3">
          Start your first session
        </Title>
        <Text>
          A session is an IDE, such as JupyterLab or VS Code, that runs on the server and opens in
          your browser. It works with your files there, under your own account.
        </Text>
        <Text>
          You can close the tab at any time. The session keeps running, and you can open it again
          from this page, on any computer. Save your edits before you close it, and stop the session
          when you are done.
        </Text>
        <Button mt="sm" leftSection={<IconPlus size={18} />} onClick={onNew}>
          New session
        </Button>
      </Stack>
    </Paper>
  )
}

/** Starts a session like the last one with one click; empty until the user has started one in this browser. */
function QuickStart(): ReactNode {
  const ides = useIdes().data
  const limits = useLimits().data
  const versions = useVersions()
  const sessions = useSessions().data ?? []
  const [settings] = useSettings()
  const create = useCreateSession((error) => showProblem('The session could not be started', error))
  if (ides === undefined || limits === undefined) return null
  const ide = knownIde(allowedIdes(ides, limits.ides), settings.ide)
  if (ide === null || sessionsLeft(limits.sessions.most, sessions).isReached) return null
  const chosen = usualVersions(ide, versions, (language) => firstVersion(language, settings))
  return (
    <Button
      variant="default"
      leftSection={<IconPlayerPlay size={18} />}
      loading={create.isPending}
      onClick={() => create.mutate({ ide, ...chosen })}
    >
      Start {ideTitle({ ide })}
    </Button>
  )
}
