import { Button, Group, Paper, Skeleton, Stack, Text, Title } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconPlus } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Announcement, PageTitle, useFocusRescue, usePageHeading } from '../shell/page.tsx'
import { NewTokenDialog } from './new-token-dialog.tsx'
import { TokenTable } from './token-table.tsx'
import { useTokens } from './use-tokens.ts'
import { HomeNavigation } from '../home/home-head.tsx'

export function TokensPage(): ReactNode {
  const heading = usePageHeading('API tokens')
  const { data: tokens, error, refetch } = useTokens()
  const [creating, create] = useDisclosure(false)
  const count = tokens?.length
  const rescueFocus = useFocusRescue(heading, count)
  const newButton = (
    <Button leftSection={<IconPlus size={18} />} onClick={create.open}>
      New token
    </Button>
  )
  return (
    <>
      <HomeNavigation />
      <Group justify="space-between" mb="xs">
        <PageTitle ref={heading}>API tokens</PageTitle>
        {count !== 0 && newButton}
      </Group>
      <Text c="dimmed" mb="lg" maw="46rem">
        With a token, a script or program can use Atelier as you. Treat it like a password.
      </Text>
      <LoadProblem title="Your tokens could not be loaded" error={error} onRetry={refetch} />
      {tokens === undefined && error === null && <Skeleton height={120} radius="md" aria-hidden />}
      {count === 0 && <NoToken button={newButton} />}
      {tokens !== undefined && tokens.length > 0 && (
        <TokenTable tokens={tokens} onFocusLost={rescueFocus} />
      )}
      <NewTokenDialog opened={creating} onClose={create.close} />
      <Announcement text={count === undefined ? '' : count === 1 ? '1 token' : `${count} tokens`} />
    </>
  )
}

function NoToken({ button }: { button: ReactNode }): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start" maw={620}>
        <Title order={2} size="h3">
          You have no tokens
        </Title>
        <Text>
          With a token, a script can do what you do on these pages, such as start and stop sessions.
          You choose its permissions and lifetime, and you can revoke it at any time.
        </Text>
        {button}
      </Stack>
    </Paper>
  )
}
