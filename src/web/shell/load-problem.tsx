import { Alert, Button, Stack, Text } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ComponentProps, ReactNode } from 'react'

/** An error message, which screen readers announce. */
export function Problem(props: ComponentProps<typeof Alert>): ReactNode {
  return <Alert color="var(--atelier-bad)" icon={<IconAlertTriangle />} role="alert" {...props} />
}

/** An error message with a button to try again. */
export function LoadProblem({
  title,
  error,
  onRetry,
}: {
  title: string
  error: Error
  onRetry: () => unknown
}): ReactNode {
  return (
    <Problem mb="md" title={title}>
      <Stack gap="sm" align="flex-start">
        <Text size="sm">{error.message}</Text>
        <Button size="compact-md" fz="sm" variant="default" onClick={() => void onRetry()}>
          Try again
        </Button>
      </Stack>
    </Problem>
  )
}
