import { Button, Group } from '@mantine/core'
import { useEffect, type ReactNode } from 'react'
import { ApiError } from '../api/api.ts'
import { SignInProblem } from './sign-in-problem.tsx'

/**
 * Sends the user to the identity provider. With `automatic` this happens without a click: not after an error, and not
 * after the user has signed out. `signOutUrl` ends the sign-in at the provider.
 */
export function ProviderSignIn({
  error,
  automatic,
  signOutUrl,
  onSignIn,
}: {
  error: Error | null
  automatic: boolean
  signOutUrl: string | null
  /** `mayChange` says whether the user may want another account than the last one. */
  onSignIn: (mayChange: boolean) => void
}): ReactNode {
  useEffect(() => {
    if (automatic) onSignIn(false)
  }, [automatic, onSignIn])
  if (automatic) return null
  const isRefused = error instanceof ApiError && error.code === 'ACCOUNT_REFUSED'
  return (
    <>
      {error !== null && <SignInProblem error={error} />}
      <Group>
        <Button onClick={() => onSignIn(true)}>{error === null ? 'Sign in' : 'Try again'}</Button>
        {isRefused && signOutUrl !== null && (
          <Button component="a" href={signOutUrl} variant="default">
            Use another account
          </Button>
        )}
      </Group>
    </>
  )
}
