import { Alert, Anchor, Text } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useMe } from '../api/queries.ts'
import { manageAddress } from './addresses.ts'
import { usePublications } from './use-publications.ts'

/** Names the user's published apps that have crashed. */
export function FailingPublications(): ReactNode {
  const user = useMe().data?.user
  const failing = usePublications().data?.items.filter(
    ({ owner, managed }) => owner === user && managed?.crash,
  )
  if (!failing?.length) return null
  return (
    <Alert color="red" mb="md" icon={<IconAlertTriangle />} title="A published app has crashed">
      {failing.map(({ id, name, managed }) => (
        <Text key={id} size="sm">
          <Anchor component={Link} href={manageAddress(id)} inherit c="inherit" underline="always">
            {name}
          </Anchor>
          : {managed?.crash?.message}
        </Text>
      ))}
    </Alert>
  )
}
