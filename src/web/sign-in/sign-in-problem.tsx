import { Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Problem } from '../shell/load-problem.tsx'

/** Explains why the sign-in failed, with optional help. */
export function SignInProblem({
  error,
  children,
}: {
  error: Error
  children?: ReactNode
}): ReactNode {
  return (
    <Problem title="Sign-in failed">
      <Stack gap="sm" align="flex-start">
        <Text size="sm">{error.message}</Text>
        {children}
      </Stack>
    </Problem>
  )
}
