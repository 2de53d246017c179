import { Button, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { Right } from '../../config/tables/roles-table.ts'
import { useMe } from '../api/queries.ts'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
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
  if (me.data === undefined || may(right)) return children
  return (
    <NotForYou title="Dashboard" href="/history" button="Go to my history">
      Your history shows your own sessions and jobs, and how much they used:
    </NotForYou>
  )
}

/** Says that a page is for administrators, and leads to the page at `href` instead. */
export function NotForYou(
  props: Record<'title' | 'href' | 'button' | 'children', string>,
): ReactNode {
  const heading = usePageHeading(props.title)
  return (
    <Stack align="flex-start" gap="md" maw={560}>
      <PageTitle ref={heading}>This page is for administrators</PageTitle>
      <Text>{props.children}</Text>
      <Button component={Link} href={props.href}>
        {props.button}
      </Button>
    </Stack>
  )
}
