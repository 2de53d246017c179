import { Alert, Stack, Text } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ComponentProps, ReactNode } from 'react'
import { SmallButton } from './buttons.tsx'

/** An error message, which screen readers announce. */
export function Problem(props: ComponentProps<typeof Alert>): ReactNode {
  return (
    <Alert
      ref={reveal}
      color="var(--atelier-bad)"
      icon={<IconAlertTriangle />}
      role="alert"
      {...props}
    />
  )
}

/** The buttons of a long dialog stay in view, so its error could appear unseen behind them. */
function reveal(alert: HTMLElement | null): void {
  if (alert?.closest('[role="dialog"]')) alert.scrollIntoView({ block: 'center' })
}

/** An error message with a button to try again; nothing without an error. */
export function LoadProblem({
  title,
  error,
  onRetry,
}: {
  title: string
  error: Error | null
  onRetry: () => unknown
}): ReactNode {
  if (error === null) return null
  return (
    <Problem mb="md" title={title}>
      <Stack gap="sm" align="flex-start">
        <Text size="sm">{error.message}</Text>
        <SmallButton onClick={() => void onRetry()}>Try again</SmallButton>
      </Stack>
    </Problem>
  )
}
