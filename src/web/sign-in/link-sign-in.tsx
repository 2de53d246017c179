import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { ApiError } from '../api/api.ts'
import { CommandLine } from '../shell/command-line.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { SignInProblem } from './sign-in-problem.tsx'

/** Explains how to get a sign-in link, and why the last one failed. */
export function LinkSignIn({
  error,
  onRetry,
  command,
}: {
  error: Error | null
  /** Undefined if there is nothing to retry. */
  onRetry: (() => void) | undefined
  /** Prints a new link. */
  command: string
}): ReactNode {
  return (
    <>
      {error !== null && <LinkProblem error={error} onRetry={onRetry} />}
      <Text>
        To sign in, open the link that Atelier prints in the terminal when it starts. Each link
        works once.
      </Text>
      <Text>To get a new link, run this command on the server:</Text>
      <CommandLine command={command} />
    </>
  )
}

/** Explains why a link failed; if the server could not check it, the user can try again. */
export function LinkProblem({
  error,
  onRetry,
}: {
  error: Error
  onRetry: (() => void) | undefined
}): ReactNode {
  const mayRetry = error instanceof ApiError && error.code !== 'SIGN_IN_LINK_INVALID'
  return (
    <SignInProblem error={error}>
      {mayRetry && onRetry !== undefined && <SmallButton onClick={onRetry}>Try again</SmallButton>}
    </SignInProblem>
  )
}
