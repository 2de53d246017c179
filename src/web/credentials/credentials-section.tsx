import { Alert, Anchor, Button, Group, Text } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useEffect, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { CredentialJson } from '../../api/credentials/credentials.ts'
import { useServices } from '../api/services.tsx'
import { useItems } from '../api/use-read.ts'
import { formatExactly } from '../format/format-moment.ts'
import { Section } from '../settings/section.tsx'
import { LoadProblem, Problem } from '../shell/load-problem.tsx'
import { Hint } from '../shell/texts.ts'

const KEY = ['credentials']
const DAY_MS = 86_400_000

function useCredentials() {
  return useItems<CredentialJson>(KEY, '/credentials', { refetchInterval: 600_000 })
}

function stateText({ source, state, endsAt }: CredentialJson): string {
  const advice = source === 'kerberos' ? ' Sign in again with your Kerberos password.' : ''
  if (state === 'lapsed') return `It has lapsed.${advice}`
  if (state === 'missing') return advice ? `You have no ticket.${advice}` : 'Not connected.'
  if (endsAt !== null) return `It ends ${formatExactly(endsAt)}.`
  return source === 'oauth' ? 'Connected.' : 'Your sessions and jobs have it.'
}

/** Lists the user's credentials, connects services, and finishes a connection when a service sends the browser back. */
export function CredentialsSection(): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const { data = [], error, refetch } = useCredentials()
  const { mutate, ...change } = useMutation({
    mutationFn: (act: () => Promise<unknown>) => act(),
    async onSettled() {
      // The page's first request may still be on its way, with the state before the change.
      await queries.cancelQueries({ queryKey: KEY })
      await queries.invalidateQueries({ queryKey: KEY })
    },
  })
  useEffect(() => {
    const { state, code } = Object.fromEntries(new URLSearchParams(location.search))
    if (state === undefined) return
    history.replaceState(null, '', location.pathname)
    mutate(async () => {
      if (code === undefined) throw new Error('The service has not approved the connection.')
      await api.request('POST', '/credentials/connections', { body: { state, code } })
    })
  }, [api, mutate])
  const connect = (path: string) => async () =>
    location.assign((await api.request<{ url: string }>('POST', path)).url)
  return (
    <Section title="Credentials">
      <LoadProblem title="The credentials could not be loaded" error={error} onRetry={refetch} />
      {change.error && <Problem title="Something went wrong">{change.error.message}</Problem>}
      {data.map((credential) => {
        const { name, source, state, service } = credential
        const path = `/credentials/${name}/connection`
        const verb = state === 'ready' ? 'Disconnect' : 'Connect'
        const act = state === 'ready' ? () => api.request('DELETE', path) : connect(path)
        return (
          <Group key={name} justify="space-between" wrap="nowrap">
            <div style={{ overflowWrap: 'anywhere' }}>
              <Text fw={600}>{name}</Text>
              <Hint>{service}</Hint>
              <Text size="sm">
                {change.isPending && source === 'oauth' ? 'Please wait…' : stateText(credential)}
              </Text>
              {state === 'ready' && credential.revokes === false && (
                <Hint>
                  If you disconnect, also revoke Atelier in your settings at this service.
                </Hint>
              )}
            </div>
            {source === 'oauth' && (
              <Button
                variant="default"
                flex="none"
                aria-label={`${verb} ${name}`}
                loading={change.isPending}
                onClick={() => mutate(act)}
              >
                {verb}
              </Button>
            )}
          </Group>
        )
      })}
    </Section>
  )
}

/** Warns of credentials that have lapsed, or that end within a day. */
export function CredentialWarning(): ReactNode {
  const { data = [], dataUpdatedAt: now } = useCredentials()
  return data
    .filter(({ endsAt }) => endsAt !== null && Date.parse(endsAt) < now + DAY_MS)
    .map((credential) => (
      <Alert
        key={credential.name}
        color="yellow"
        mb="md"
        role="status"
        title={`Your credential ${credential.name}`}
      >
        {stateText(credential)}{' '}
        {credential.source === 'oauth' ? (
          <Anchor component={Link} href="/settings" inherit underline="always">
            Connect again
          </Anchor>
        ) : (
          credential.state === 'ready' && 'A new sign-in renews it for all your sessions and jobs.'
        )}
      </Alert>
    ))
}
