import { Group, Menu, Modal, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import {
  IconAppWindow,
  IconClockPlus,
  IconCpu,
  IconDeviceLaptop,
  IconFileText,
  IconHandStop,
  IconShare2,
  IconTrash,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { savesWorkspace } from '../../sessions/session.ts'
import { useRemoveSession } from '../api/actions.ts'
import { useLimits } from '../api/queries.ts'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { MoreMenu } from '../list/more-menu.tsx'
import { manageAddress } from '../publications/addresses.ts'
import { CopyButton } from '../shell/copy-button.tsx'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { LogText } from '../start/log-text.tsx'
import { plainText } from '../start/output-text.ts'
import { ForceStopDialog } from './force-stop-dialog.tsx'
import { KeepDialog } from './keep-dialog.tsx'
import { ProfileDialog, useOtherProfiles } from './profile-dialog.tsx'
import { canServe, WebAppsDialog } from '../web-apps/web-apps-dialog.tsx'

export function RunningMenu({ session }: { session: SessionView }): ReactNode {
  const [asking, ask] = useDisclosure(false)
  const [keeping, keep] = useDisclosure(false)
  const [showingApps, showApps] = useDisclosure(false)
  const [changing, change] = useDisclosure(false)
  const hasSsh = useLimits().data?.ssh === true
  const { state, publication } = session
  const isReady = (state === 'Active' || state === 'Idle') && publication === undefined
  return (
    <>
      <MoreMenu name={labelOf(session)}>
        {publication !== undefined && (
          <Menu.Item
            component={Link}
            href={manageAddress(publication)}
            leftSection={<IconShare2 size={16} />}
          >
            Manage the publication
          </Menu.Item>
        )}
        {canServe(session) && publication === undefined && (
          <Menu.Item leftSection={<IconAppWindow size={16} />} onClick={showApps.open}>
            Web apps…
          </Menu.Item>
        )}
        {isReady && hasSsh && (
          <Menu.Item
            component={Link}
            href={`/sessions/${session.id}/ssh`}
            leftSection={<IconDeviceLaptop size={16} />}
          >
            Connect from your computer…
          </Menu.Item>
        )}
        {isReady && (
          <Menu.Item leftSection={<IconClockPlus size={16} />} onClick={keep.open}>
            Keep until…
          </Menu.Item>
        )}
        {isReady && <ProfileItem session={session} onClick={change.open} />}
        <Menu.Item
          c="var(--mantine-color-error)"
          leftSection={<IconHandStop size={16} />}
          onClick={ask.open}
        >
          Force stop…
        </Menu.Item>
      </MoreMenu>
      <ForceStopDialog session={session} opened={asking} onClose={ask.close} />
      <KeepDialog session={session} opened={keeping} onClose={keep.close} />
      <ProfileDialog session={session} opened={changing} onClose={change.close} />
      <WebAppsDialog session={session} opened={showingApps} onClose={showApps.close} />
    </>
  )
}

export function EndedMenu({ session }: { session: SessionView }): ReactNode {
  const [reading, read] = useDisclosure(false)
  const [asking, ask] = useDisclosure(false)
  const [changing, change] = useDisclosure(false)
  const remove = useRemoveSession()
  const hasWorkspace = savesWorkspace(session)
  return (
    <>
      <MoreMenu name={labelOf(session)}>
        <Menu.Item leftSection={<IconFileText size={16} />} onClick={read.open}>
          Show log
        </Menu.Item>
        <ProfileItem session={session} onClick={change.open} />
        <Menu.Item
          leftSection={<IconTrash size={16} />}
          onClick={hasWorkspace ? ask.open : () => remove.mutate({ session })}
        >
          {hasWorkspace ? 'Remove…' : 'Remove'}
        </Menu.Item>
      </MoreMenu>
      <ProfileDialog session={session} opened={changing} onClose={change.close} />
      <LogDialog session={session} opened={reading} onClose={read.close} />
      <QuestionDialog
        title={`Remove ${labelOf(session)}?`}
        button="Remove"
        dangerous
        pending={remove.isPending}
        opened={asking}
        onConfirm={() => remove.mutate({ session }, { onSettled: ask.close })}
        onClose={ask.close}
      >
        <Text>
          The session goes to the bin on the page Files, with the variables that R has saved and
          text that you have not saved. You can restore it there. Your files are kept.
        </Text>
      </QuestionDialog>
    </>
  )
}

function ProfileItem(props: { session: SessionView; onClick: () => void }): ReactNode {
  if (useOtherProfiles(props.session).length === 0) return null
  return (
    <Menu.Item leftSection={<IconCpu size={16} />} onClick={props.onClick}>
      Change profile…
    </Menu.Item>
  )
}

/** Shows the last log lines of an ended session. */
function LogDialog({
  session,
  opened,
  onClose,
}: DialogProps & { session: SessionView }): ReactNode {
  const log = plainText(session.logTail ?? '')
  return (
    <Modal opened={opened} onClose={onClose} title={`Log of ${labelOf(session)}`} size="xl">
      {session.reason !== null && <Text mb="sm">{session.reason}</Text>}
      {log === '' ? (
        <Text c="dimmed">This session has no log.</Text>
      ) : (
        <>
          <LogText label="Last lines of the log" text={log} />
          <Group justify="flex-end" mt="md">
            <CopyButton text={log} label="Copy log" />
          </Group>
        </>
      )}
    </Modal>
  )
}
