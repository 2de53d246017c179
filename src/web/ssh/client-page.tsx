import { Button, Group, Stack, Text } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { CLIENT_DAYS } from '../../auth/api-token.ts'
import { useServices } from '../api/services.tsx'
import { CommandLine } from '../shell/command-line.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'

const TITLE = 'Allow this computer?'

/** The page that `atelier login` opens. Nothing happens until the user confirms. */
export function ClientPage(): ReactNode {
  const heading = usePageHeading(TITLE)
  const { api } = useServices()
  const query = new URLSearchParams(window.location.search)
  const name = (query.get('name') ?? '').slice(0, 60)
  // The code only goes to the computer of this browser.
  const port = /^\d{1,5}$/.exec(query.get('port') ?? '')?.[0]
  const allow = useMutation({
    mutationFn: () =>
      api.request<{ code: string }>('POST', '/client/token', {
        body: { name: `atelier login on ${name}`, key: query.get('key') ?? '' },
      }),
    onSuccess: ({ code }) => {
      if (port !== undefined) window.location.replace(`http://127.0.0.1:${port}/?code=${code}`)
    },
  })
  return (
    <Stack gap="md" maw={640}>
      <PageTitle ref={heading}>{TITLE}</PageTitle>
      <Text style={{ overflowWrap: 'anywhere' }}>
        The computer <b>{name}</b> asks to use your sessions and jobs for {CLIENT_DAYS} days. It can
        then read and change all your files. You can revoke its API token at any time.
      </Text>
      <Text>Continue only if you have just run "atelier login" yourself.</Text>
      <LoadProblem title="No token was created" error={allow.error} onRetry={allow.mutate} />
      {allow.data !== undefined && port === undefined ? (
        <>
          <Text role="status">Paste this code into your terminal. Never give it to others.</Text>
          <CommandLine command={allow.data.code} copy="Copy code" />
        </>
      ) : (
        <Group>
          <Button onClick={() => allow.mutate()} loading={allow.isPending || allow.isSuccess}>
            Allow
          </Button>
          <Button component={Link} href="/" variant="default">
            Cancel
          </Button>
        </Group>
      )}
    </Stack>
  )
}
