import { Button, Group, Stack, Text } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import { stopSession, useCreateSession } from '../api/actions.ts'
import { useSessions } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import { labelOf } from '../ides/ide-title.ts'
import { Problem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'

const TITLE = 'Open RStudio'

/**
 * The page of a link to RStudio. After nbgitpuller, the query names the `folder` of the clone, and may name the JupyterLab to
 * `stop`. Anyone can write such a link, so nothing happens until the user confirms.
 */
export function RStudioLinkPage(): ReactNode {
  const heading = usePageHeading(TITLE)
  const [, navigate] = useLocation()
  const { api } = useServices()
  const query = new URLSearchParams(window.location.search)
  const folder = query.get('folder')
  const sessions = useSessions()
  const open = sessions.data?.filter(({ state }) => ['Starting', 'Active', 'Idle'].includes(state))
  const rstudio = open?.find(({ ide }) => ide === 'rstudio')
  const puller = open?.find(({ id, ide }) => ide === 'jupyterlab' && id === query.get('stop'))
  const create = useCreateSession()
  const confirm = useMutation({
    async mutationFn() {
      // First, because it counts toward the user's limit of sessions.
      if (puller) await stopSession(api, puller, { force: false })
      if (rstudio) return navigate(`/sessions/${rstudio.id}`)
      const home = await api.request<{ path: string }>('GET', '/me/home')
      await create.mutateAsync({ ide: 'rstudio', folder: folder ? `${home.path}/${folder}` : null })
    },
  })
  const where = folder ? ` in ~/${folder}` : ''
  return (
    <Stack gap="md" maw={640}>
      <PageTitle ref={heading}>{TITLE}</PageTitle>
      <Text style={{ overflowWrap: 'anywhere' }}>
        {rstudio
          ? `This opens your running RStudio.${folder ? ` The files are${where}.` : ''}`
          : `This starts RStudio${where}.`}
        {puller && ` It also stops your session ${labelOf(puller)}, which RStudio does not need.`}
      </Text>
      {confirm.error && (
        <Problem title="RStudio could not be started">{confirm.error.message}</Problem>
      )}
      <Group>
        <Button
          onClick={() => confirm.mutate()}
          disabled={sessions.isPending}
          loading={confirm.isPending}
        >
          {TITLE}
        </Button>
        <Button component={Link} href="/" variant="default">
          Cancel
        </Button>
      </Group>
    </Stack>
  )
}
