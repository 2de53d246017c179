import { Button, Group, Stack, Table, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import { useCreateSession } from '../api/actions.ts'
import { useSessions } from '../api/queries.ts'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { type GitLink, pullPath, readGitLink } from './git-link.ts'
import { Problem } from '../shell/load-problem.tsx'
import { useRead } from '../api/use-read.ts'

/** The page of a link that clones a repository. Nothing happens until the user confirms. */
export function GitLinkPage(): ReactNode {
  // wouter's useSearch would decode the query once more.
  const link = readGitLink(window.location.search)
  const title = 'problem' in link ? 'This link cannot be opened' : 'Open a repository'
  const heading = usePageHeading(title)
  return (
    <Stack gap="md" maw={640}>
      <PageTitle ref={heading}>{title}</PageTitle>
      {'problem' in link ? (
        <Text>{link.problem} Ask its author for a new link.</Text>
      ) : (
        <Question link={link} />
      )}
    </Stack>
  )
}

function Question({ link }: { link: GitLink }): ReactNode {
  const [, navigate] = useLocation()
  const sessions = useSessions()
  const server = useRead<{ linkProblem?: string | null }>(['link-problem'], '/ides')
  const missing = server.data?.linkProblem ?? null
  const create = useCreateSession(undefined, (id) => pullPath(link, id, true))
  // nbgitpuller clones below the root of a session, which is the home directory only without a chosen folder.
  const running = sessions.data?.find(
    ({ ide, folder, state }) =>
      ide === 'jupyterlab' && folder === null && ['Starting', 'Active', 'Idle'].includes(state),
  )
  const confirm = (): void => {
    if (running === undefined) create.mutate({ ide: 'jupyterlab' })
    else navigate(`/sessions/${running.id}`, { state: { path: pullPath(link, running.id) } })
  }
  const facts = {
    Repository: link.shownRepository,
    Branch: link.branch ?? 'its default branch',
    Folder: `~/${link.folder}`,
    Opens: link.isForRStudio ? 'RStudio' : `~/${link.opens}`,
    [link.isForRStudio ? 'Cloned by' : 'Session']:
      running === undefined ? 'a new JupyterLab' : 'your running JupyterLab',
  }
  return (
    <>
      <Table>
        <Table.Tbody>
          {Object.entries(facts).map(([name, value]) => (
            <Table.Tr key={name}>
              <Table.Th scope="row" w={120} ta="left">
                {name}
              </Table.Th>
              <Table.Td style={{ overflowWrap: 'anywhere' }}>{value}</Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
      <Text>
        If the folder already has a clone, your changes are committed and merged with the new
        version. Continue only if you trust the author of the link, because code from the repository
        can read and change all your files.
      </Text>
      {missing !== null && <Problem title="This link cannot be opened yet">{missing}</Problem>}
      {create.error !== null && (
        <Problem title="The session could not be started">{create.error.message}</Problem>
      )}
      <Group>
        <Button
          onClick={confirm}
          disabled={sessions.isPending || server.isPending || missing !== null}
          loading={create.isPending}
        >
          Clone and open
        </Button>
        <Button component={Link} href="/" variant="default">
          Cancel
        </Button>
      </Group>
    </>
  )
}
