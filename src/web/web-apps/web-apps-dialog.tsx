import { List, Modal, Stack, Text } from '@mantine/core'
import { IconExternalLink } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { CommandLine } from '../shell/command-line.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import type { DialogProps } from '../shell/question-dialog.tsx'
import { Hint } from '../shell/texts.ts'
import { useWebApps, type WebAppList } from './use-web-apps.ts'
import { WebAppRow } from './web-app-row.tsx'

const FULL_WIDTH = {
  itemWrapper: { width: '100%', alignItems: 'flex-start' },
  itemLabel: { flex: 1 },
}

/** True if the programs of the session can be reached. */
export function canServe({ state }: Pick<SessionView, 'state'>): boolean {
  return state === 'Active' || state === 'Idle'
}

/** Lists the web apps of a session with links, or explains how to start one. */
export function WebAppsDialog({
  session,
  opened,
  onClose,
}: DialogProps & { session: SessionView }): ReactNode {
  const { data, error, refetch } = useWebApps(session.id, opened)
  const isEmpty = data?.items.length === 0 && data.shared.length === 0
  return (
    <Modal opened={opened} onClose={onClose} title={`Web apps of ${labelOf(session)}`} size="lg">
      <LoadProblem title="The web apps could not be loaded" error={error} onRetry={refetch} />
      <div aria-live="polite">
        {data === undefined && error === null && <Text c="dimmed">Looking for web apps…</Text>}
        {isEmpty && <NoWebApps />}
        {data !== undefined && !isEmpty && <Found id={session.id} list={data} />}
      </div>
    </Modal>
  )
}

function Found({ id, list }: { id: string; list: WebAppList }): ReactNode {
  const { items, shared, sharing } = list
  // An app stays open for others while its program restarts.
  const silent = shared.filter(({ port }) => !items.some((item) => item.port === port))
  const rows: readonly { port: number; process?: string; title?: string }[] = [...items, ...silent]
  return (
    <Stack gap="sm">
      <Text size="sm">
        Programs of this session listen on these ports. Web apps open in your browser.
      </Text>
      <List listStyleType="none" spacing="sm" aria-label="Web apps" styles={FULL_WIDTH}>
        {rows.map(({ port, process, title }) => (
          <List.Item key={port} icon={<IconExternalLink size={16} aria-hidden />}>
            <WebAppRow
              id={id}
              port={port}
              process={title ?? process}
              audience={shared.find((each) => each.port === port)}
              sharing={sharing}
            />
          </List.Item>
        ))}
      </List>
    </Stack>
  )
}

function NoWebApps(): ReactNode {
  return (
    <Stack gap="sm">
      <Text>No web app is running in this session.</Text>
      <Hint>
        Start one in a terminal, notebook or console of this session. It must listen on 127.0.0.1,
        on a port above 1023. It then appears here, and only you can open it, unless you open it for
        others. For example:
      </Hint>
      <CommandLine command="python3 -m http.server --bind 127.0.0.1 8050" />
    </Stack>
  )
}
