import { Button, Stack, Text, Title } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { Right } from '../../config/tables/roles-table.ts'
import { useMe } from '../api/queries.ts'
import { usePageHeading } from '../shell/page.tsx'
import { useMay } from './use-may.ts'

/** Shows a page to administrators and to roles with this right, and an explanation to other users. */
export function AdministratorsOnly({
  right,
  children,
}: {
  right?: Right
  children: ReactNode
}): ReactNode {
  const me = useMe()
  const may = useMay()
  return me.data === undefined || may(right) ? children : <NotForYou />
}

function NotForYou(): ReactNode {
  const heading = usePageHeading('Dashboard')
  return (
    <Stack align="flex-start" gap="md" maw={560}>
      <Title order={1} size="h2" ref={heading} tabIndex={-1}>
        This page is for administrators
      </Title>
      <Text>Your history shows your own sessions and jobs, and how much they used:</Text>
      <Button component={Link} href="/history">
        Go to my history
      </Button>
    </Stack>
  )
}
