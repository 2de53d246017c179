import { Button, Group, Skeleton, Stack, Text } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { Link, Redirect } from 'wouter'
import { useCreateSession } from '../api/actions.ts'
import { useSessions } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import type { SessionView } from '../api/session-view.ts'
import { shortPath } from '../files/home-paths.ts'
import { LoadProblem, Problem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { PendingNote } from '../shell/pending-note.tsx'
import { type FileLink, findPage, parseFileLink } from './file-link.ts'
import { findReadable, type ReadableTargets } from './find-readable.ts'

/** The page of a link to a file. It opens the file in the visitor's own JupyterLab. */
export function FileLinkPage(): ReactNode {
  // wouter's location is partly decoded.
  const link = parseFileLink(window.location.pathname)
  const title = link === undefined ? 'This link cannot be opened' : 'Open in JupyterLab'
  const heading = usePageHeading(title)
  return (
    <Stack gap="md" maw={640} style={{ overflowWrap: 'anywhere' }}>
      <PageTitle ref={heading}>{title}</PageTitle>
      {link === undefined ? (
        <Text>It has no valid path of a file. Ask its author for a new link.</Text>
      ) : (
        <CheckedLink link={link} />
      )}
    </Stack>
  )
}

function CheckedLink({ link }: { link: FileLink }): ReactNode {
  const { api } = useServices()
  const sessions = useSessions()
  const { data, error, failureReason, refetch } = useQuery({
    queryKey: ['file-link', link],
    queryFn: () => findReadable(api, link),
    gcTime: 0,
  })
  if (error !== null) {
    return (
      <>
        <LoadProblem title="The file could not be opened" error={error} onRetry={refetch} />
        <Text>
          A link gives you no access and no copy.
          {link.root === null && ' This one names a path in your own home directory.'} Ask its
          author to put the file into a folder that you share, such as a team folder.
        </Text>
      </>
    )
  }
  if (data !== undefined && !sessions.isPending)
    return <OpenFile {...data} sessions={sessions.data ?? []} />
  return (
    <>
      <PendingNote reason={failureReason} />
      <Skeleton height={80} radius="md" aria-hidden />
    </>
  )
}

/** Leads to a running session that reaches the file. Anyone can write a link, so a new session needs the user's click. */
function OpenFile({
  home,
  targets,
  sessions,
}: ReadableTargets & { sessions: readonly SessionView[] }): ReactNode {
  // "Copy link to cell" names the cell in the fragment.
  const { hash } = window.location
  const [{ path, folder }] = targets
  const create = useCreateSession(
    undefined,
    (id) => (findPage(path, home, { id, folder }) ?? '') + hash,
  )
  for (const session of sessions) {
    if (session.ide !== 'jupyterlab' || !['Starting', 'Active', 'Idle'].includes(session.state))
      continue
    const page = targets.map((target) => findPage(target.path, home, session)).find(Boolean)
    if (page !== undefined)
      return <Redirect replace to={`/sessions/${session.id}`} state={{ path: page + hash }} />
  }
  return (
    <>
      <Text>
        This link opens {shortPath(path, home)}. You have no running JupyterLab that reaches it.
      </Text>
      {create.error !== null && (
        <Problem title="The session could not be started">{create.error.message}</Problem>
      )}
      <Group>
        <Button
          onClick={() => create.mutate({ ide: 'jupyterlab', folder })}
          loading={create.isPending}
        >
          Start JupyterLab
        </Button>
        <Button component={Link} href="/" variant="default">
          Cancel
        </Button>
      </Group>
    </>
  )
}
