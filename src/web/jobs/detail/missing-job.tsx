import { Button, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'

/** Explains why a job cannot be found. */
export function MissingJob(): ReactNode {
  return (
    <Stack gap="lg" align="flex-start">
      <Text>The job ended long ago and was removed, or it belongs to another user.</Text>
      <Button component={Link} href="/jobs" variant="default">
        Go to my jobs
      </Button>
    </Stack>
  )
}
