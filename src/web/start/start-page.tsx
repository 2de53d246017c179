import { Alert, Button, Group, Skeleton, Stack, Text } from '@mantine/core'
import { IconCloudOff } from '@tabler/icons-react'
import { type ReactNode, useEffect } from 'react'
import { Link } from 'wouter'
import { useHistoryState } from 'wouter/use-browser-location'
import type { ClusterChoice } from '../../placement/cluster-choices.ts'
import { ApiError } from '../api/api.ts'
import { useSession, useSessionChoices } from '../api/queries.ts'
import type { SessionView } from '../api/session-view.ts'
import { LostActions } from '../home/lost-actions.tsx'
import { nodeNotice } from '../home/node-notice.ts'
import { IdeIcon } from '../ides/ide-icon.tsx'
import { labelOf } from '../ides/ide-title.ts'
import { useNow } from '../live/use-now.ts'
import { ClusterWarning } from '../resources/cluster-warning.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Announcement, PageTitle, usePageHeading } from '../shell/page.tsx'
import { MissingView, OpenAnyway, ReadyView, StoppedView, StoppingView } from './ended-view.tsx'
import { FailedView } from './failed-view.tsx'
import { outputAsText, plainText, type OutputText } from './output-text.ts'
import { finishPrefetch, usePrefetchedIde } from './prefetch-ide.ts'
import styles from './start.module.css'
import { StartingView } from './starting-view.tsx'
import { clusterWords } from '../resources/outlook-words.ts'
import { useOutput } from './use-output.ts'

/** The page of a session before its IDE is ready and after it has ended. */
export function StartPage({ id }: { id: string }): ReactNode {
  const { data, error, refetch } = useSession(id)
  const missing = error instanceof ApiError && error.code === 'SESSION_NOT_FOUND'
  // Not a part of the address, because a link from elsewhere must not choose the first page.
  const { path = '' } = useHistoryState<{ path?: string } | null>() ?? {}
  const session = missing ? undefined : data && { ...data, url: data.url + path }
  const output = useOutput(id, session?.state === 'Starting')
  usePrefetchedIde(session?.state === 'Starting' ? session.ide : undefined)
  const title = missing ? 'Session not found' : titleOf(session)
  const heading = usePageHeading(title)

  const choices = useSessionChoices()
  const warning = warningOf(session, choices.data)
  const mayGetWarning = choices.isPending && choices.failureCount === 0

  const isReady = session?.state === 'Active' || session?.state === 'Idle'
  // The user must read a warning before the IDE covers it.
  const readyUrl = isReady && warning === undefined && !mayGetWarning ? session.url : null
  const ide = session?.ide ?? ''
  useEffect(() => {
    if (readyUrl === null) return
    let isWanted = true
    // Replaces this page in the history, so that Back skips it.
    void finishPrefetch(ide).then(() => isWanted && window.location.replace(readyUrl))
    return () => void (isWanted = false)
  }, [readyUrl, ide])

  return (
    <div className={styles['page']}>
      <Group mb="lg" wrap="nowrap">
        {session !== undefined && <IdeIcon ide={session.ide} size={44} />}
        <PageTitle ref={heading}>{title}</PageTitle>
      </Group>
      {session?.clusterJobId !== undefined && (
        <Text c="dimmed" mb="md">
          {clusterWords(session)}
        </Text>
      )}
      {missing && <MissingView />}
      <Stack gap="lg">
        <ClusterWarning text={warning} />
        {isReady && warning !== undefined ? (
          <OpenAnyway session={session} />
        ) : (
          session !== undefined && <StateView session={session} output={output} />
        )}
      </Stack>
      {session === undefined && error === null && <Skeleton height={220} radius="md" />}
      {session === undefined && error !== null && !missing && (
        <LoadProblem title="The session could not be loaded" error={error} onRetry={refetch} />
      )}
      <Announcement text={session === undefined ? '' : title} />
    </div>
  )
}

/** Returns the warnings about a session, and about the cluster in which it starts or runs. */
function warningOf(
  session: SessionView | undefined,
  clusters: readonly ClusterChoice[] = [],
): string | undefined {
  if (session === undefined || !['Starting', 'Active', 'Idle'].includes(session.state))
    return undefined
  const { cluster } = session
  const own = clusters.find((each) => (cluster === null ? each.isDefault : each.name === cluster))
  return [session.exposed && session.reason, own?.warning].filter(Boolean).join(' ') || undefined
}

function StateView({ session, output }: { session: SessionView; output: OutputText }): ReactNode {
  switch (session.state) {
    case 'Starting':
      return <StartingView session={session} output={output} />
    case 'Active':
    case 'Idle':
      return <ReadyView session={session} />
    case 'Stopping':
      return <StoppingView session={session} />
    case 'Stopped':
      return <StoppedView session={session} />
    case 'Lost':
      return <LostView session={session} />
    case 'Failed':
      return <FailedView session={session} log={logOf(session, output)} />
  }
}

// The stored tail is complete, while the stream may have been cut off before the end.
function logOf({ logTail }: SessionView, output: OutputText): string {
  return logTail === null ? outputAsText(output) : plainText(logTail)
}

function titleOf(session: SessionView | undefined): string {
  if (session === undefined) return 'Session'
  const label = labelOf(session)
  switch (session.state) {
    case 'Starting':
      return `Starting ${label}`
    case 'Active':
    case 'Idle':
      return `${label} is ready`
    case 'Stopping':
      return `Stopping ${label}`
    case 'Stopped':
      return `${label} has stopped`
    case 'Failed':
      return `${label} failed`
    case 'Lost':
      return `The server of ${label} is lost`
  }
}

/** The view of a lost session, which can come back with its server or be started again elsewhere. */
function LostView({ session }: { session: SessionView }): ReactNode {
  const now = useNow(30_000)
  return (
    <Stack gap="lg">
      <Alert color="var(--atelier-bad)" icon={<IconCloudOff />}>
        {nodeNotice(session, now)}
      </Alert>
      <Text>
        If the server comes back, the session comes back with all its data, and this page opens it.
        You can also start it again on another server now. It then has your files, but unsaved work
        is lost.
      </Text>
      <Group>
        <LostActions session={session} size="sm" />
        <Button component={Link} href="/" variant="subtle">
          Back to my sessions
        </Button>
      </Group>
    </Stack>
  )
}
