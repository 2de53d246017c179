import { Loader, Paper, Stack, Text } from '@mantine/core'
import { type UseQueryResult } from '@tanstack/react-query'
import { useCallback, useState, type ReactNode } from 'react'
import { useHistoryState } from 'wouter/use-browser-location'
import type { SignInWays } from '../../api/sign-in/sign-in-ways.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { LinkProblem, LinkSignIn } from './link-sign-in.tsx'
import { PasswordSignIn } from './password-sign-in.tsx'
import { ProviderSignIn } from './provider-sign-in.tsx'
import { ProxiedSignIn } from './proxied-sign-in.tsx'
import styles from './sign-in-page.module.css'
import { hasSignedOut, reasonHere, reasonText } from './sign-in-reason.ts'
import { useSignIn } from './use-sign-in.ts'
import { SiteLogo } from '../site/site-logo.tsx'
import { useSite } from '../site/use-site.ts'
import { useRead } from '../api/use-read.ts'

/** The sign-in page, for the configured method or a link with a token in the address. */
export function SignInPage(): ReactNode {
  const heading = usePageHeading('Sign in')
  const { name, signInText, helpUrl } = useSite()
  const signIn = useSignIn()
  const { data: ways, error: unread, refetch } = useSignInWays()
  const { error, variables: attempt, mutate, ahead } = signIn
  const working = signIn.isPending || signIn.isSuccess
  const history = useHistoryState<{ reason?: unknown } | null>()?.reason
  const [search] = useState(() => window.location.search)
  const reason = reasonHere(history, search)
  const byProxy = useCallback(() => mutate({ by: 'proxy' }), [mutate])
  const protocol = ways?.method === 'saml' ? 'saml' : 'openid'
  const byProvider = useCallback(
    (mayChange: boolean) => mutate({ by: 'provider', protocol, mayChange }),
    [mutate, protocol],
  )
  const text = error === null && !working ? reasonText(reason) : null
  const isLink = attempt?.by === 'link'
  const onRetry = attempt === undefined ? undefined : () => mutate(attempt)
  // The form stays visible during the attempt, so that typed text is kept.
  const isForm = ways?.method === 'pam' && !(isLink && working)
  return (
    <main className={styles['page']}>
      <Paper withBorder p="xl" radius="lg" maw={460} w="100%">
        <Stack gap="md">
          <SiteLogo height={44} />
          <PageTitle ref={heading}>
            {working && !isForm ? 'Signing in…' : `Sign in to ${name}`}
          </PageTitle>
          {signInText !== null && (
            <Text style={{ whiteSpace: 'pre-wrap', overflowWrap: 'anywhere' }}>{signInText}</Text>
          )}
          <div role="status">
            {working && !isForm && <Loader size="sm" aria-hidden />}
            {working && ahead !== undefined && <Text>{waitingText(ahead)}</Text>}
          </div>
          {text !== null && <Text>{text}</Text>}
          {ways === undefined && unread !== null && !working && (
            <LoadProblem
              title="The sign-in method could not be loaded"
              error={unread}
              onRetry={refetch}
            />
          )}
          {isForm && (
            <>
              {isLink && error !== null && <LinkProblem error={error} onRetry={onRetry} />}
              <PasswordSignIn signIn={signIn} />
            </>
          )}
          {ways?.method === 'proxied' && !working && (
            <ProxiedSignIn
              error={error}
              automatic={signIn.isIdle && !hasSignedOut(reason)}
              signInUrl={ways.signInUrl}
              onSignIn={byProxy}
            />
          )}
          {ways?.method === protocol && !working && (
            <ProviderSignIn
              error={error}
              automatic={signIn.isIdle && !hasSignedOut(reason)}
              signOutUrl={ways.signOutUrl}
              onSignIn={byProvider}
            />
          )}
          {ways?.method === 'link' && !working && (
            <LinkSignIn error={error} onRetry={onRetry} command={ways.linkCommand} />
          )}
          {helpUrl !== null && <a href={helpUrl}>Help</a>}
        </Stack>
      </Paper>
    </main>
  )
}

function waitingText(ahead: number): string {
  if (ahead === 0) return 'Atelier is setting up your account.'
  return `Many people are signing in for the first time. You are number ${ahead + 1} in the queue. Keep this page open.`
}

const RETRY_MS = 3000

function useSignInWays(): UseQueryResult<SignInWays> {
  return useRead(['sign-in-ways'], '/sign-in', {
    staleTime: Infinity,
    refetchInterval: ({ state }) => (state.status === 'error' ? RETRY_MS : false),
  })
}
