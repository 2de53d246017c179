import { Anchor, Button, Checkbox, Group, List, Skeleton, Stack, Text } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import { HOST_SUFFIX, hostLabelAmong, serverSuffixOf } from '../../ides/ssh/host-name.ts'
import { isFinal } from '../../placement/session-state.ts'
import { useLimits, useSession, useSessions } from '../api/queries.ts'
import type { SessionView } from '../api/session-view.ts'
import { useFolder } from '../files/use-folder.ts'
import { labelOf } from '../ides/ide-title.ts'
import { CommandLine } from '../shell/command-line.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { SectionTitle } from '../shell/texts.ts'

const TITLE = 'Connect from your computer'

/** The steps that lead from the user's own computer into a session. */
export function SshPage({ id }: { id: string }): ReactNode {
  const heading = usePageHeading(TITLE)
  const { data: session, error, refetch } = useSession(id)
  const isOff = useLimits().data?.ssh === false
  return (
    <Stack gap="md" maw={720}>
      <PageTitle ref={heading}>{TITLE}</PageTitle>
      <LoadProblem title="The session could not be loaded" error={error} onRetry={refetch} />
      {isOff && <Text>Your administrator does not allow you to use SSH.</Text>}
      {!isOff && session !== undefined && <Steps session={session} />}
      {session === undefined && error === null && <Skeleton height={320} radius="md" />}
    </Stack>
  )
}

function Steps({ session }: { session: SessionView }): ReactNode {
  const all = useSessions().data ?? [session]
  const [isFurther, setIsFurther] = useState(false)
  const suffix = isFurther ? serverSuffixOf(window.location.origin) : HOST_SUFFIX
  const host = hostLabelAmong(all, session, ({ state }) => isFinal(state)) + suffix
  const home = useFolder(null).data?.path
  const folder = (session.folder ?? home ?? '/').split('/').map(encodeURIComponent).join('/')
  return (
    <>
      <Text>
        Your own editor, terminal and rsync can work in the session <b>{labelOf(session)}</b>. Your
        computer needs OpenSSH, and Node 26 or newer.
      </Text>
      <SectionTitle>Once on each computer</SectionTitle>
      <List type="ordered" spacing="sm">
        <List.Item>
          <Anchor href="/api/v1/client" download underline="always">
            Download atelier.js
          </Anchor>
          , and open a terminal in its folder.
        </List.Item>
        <List.Item>
          Sign the computer in:
          <CommandLine command={`node atelier.js login ${window.location.origin}`} />
        </List.Item>
        <List.Item>
          Add your sessions to ~/.ssh/config:
          <CommandLine command="node atelier.js ssh-config" />
        </List.Item>
      </List>
      <SectionTitle>Connect</SectionTitle>
      <Checkbox
        label="My computer is also signed in to another Atelier server"
        checked={isFurther}
        onChange={({ target }) => setIsFurther(target.checked)}
      />
      <CommandLine command={`ssh ${host}`} />
      <Text>
        In Cursor, Positron and PyCharm, enter the SSH host {host}. VS Code needs its extension
        Remote - SSH. If the session has stopped, a connection starts it again.
      </Text>
      <Group>
        <Button component="a" href={`vscode://vscode-remote/ssh-remote+${host}${folder}`}>
          Open in VS Code
        </Button>
        <Button component={Link} href="/" variant="default">
          Go to my sessions
        </Button>
      </Group>
      <Text>
        For the session’s Python in tmux and in your editor’s terminals, add this line at the end of
        ~/.profile on the server, or of ~/.bash_profile if you have one:
      </Text>
      <CommandLine
        command={'[ ! -O "$ATELIER_DIRECTORY/enter" ] || . "$ATELIER_DIRECTORY/enter"'}
      />
    </>
  )
}
