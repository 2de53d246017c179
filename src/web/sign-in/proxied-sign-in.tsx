import { Button, Group, Text } from '@mantine/core'
import { useEffect, type ReactNode } from 'react'
import { ApiError } from '../api/api.ts'
import { SignInProblem } from './sign-in-problem.tsx'

/**
 * Signs in a user that the proxy has authenticated. With `automatic` this happens without a click: once, and not after the user
 * has signed out here. `signInUrl` is the sign-in page of the proxy, if known.
 */
export function ProxiedSignIn({
  error,
  automatic,
  signInUrl,
  onSignIn,
}: {
  error: Error | null
  automatic: boolean
  signInUrl: string | null
  onSignIn: () => void
}): ReactNode {
  useEffect(() => {
    if (automatic) onSignIn()
  }, [automatic, onSignIn])
  if (automatic) return null
  const isRefused =
    error instanceof ApiError &&
    error.status >= 400 &&
    error.status < 500 &&
    error.code !== 'SIGN_IN_TIMED_OUT'
  return (
    <>
      {error !== null && <SignInProblem error={error} />}
      {isRefused && signInUrl === null && (
        <Text>
          Atelier uses the sign-in of your organisation. Open Atelier at the address that you were
          given, or ask your administrator.
        </Text>
      )}
      <Group>
        {error !== null && signInUrl !== null && (
          <Button component="a" href={signInUrl}>
            Go to the sign-in page
          </Button>
        )}
        <Button variant={error === null ? 'filled' : 'default'} onClick={onSignIn}>
          {error === null ? 'Sign in again' : 'Try again'}
        </Button>
      </Group>
    </>
  )
}
