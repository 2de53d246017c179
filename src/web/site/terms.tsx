import { Button, Skeleton, Stack, Text } from '@mantine/core'
import { useMutation, type UseQueryResult } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { TermsJson } from '../../api/site/site-json.ts'
import { useServices } from '../api/services.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { useSite } from './use-site.ts'
import { useRead } from '../api/use-read.ts'

/** Shows the terms of use in place of a page until the user has accepted them. Without a database, it shows the page. */
export function TermsGate({ children }: { children: ReactNode }): ReactNode {
  const { data } = useTerms(useSite().hasTerms)
  return data?.terms?.accepted === false ? <TermsPage /> : children
}

/** The terms of use, with a button if the user has not accepted them. */
export function TermsPage(): ReactNode {
  const heading = usePageHeading('Terms of use')
  const { api } = useServices()
  const { data, error, refetch } = useTerms(true)
  const accept = useMutation({
    mutationFn: (version: string) =>
      api.request('POST', '/site/terms/accept', { body: { version } }),
    onError: (problem) => showProblem('The terms could not be accepted', problem),
    onSettled: () => refetch(),
  })
  const terms = data?.terms
  return (
    <Stack align="flex-start" gap="md" maw={720}>
      <PageTitle ref={heading}>Terms of use</PageTitle>
      {terms === undefined && error === null && <Skeleton height={120} radius="md" aria-hidden />}
      {terms === undefined && error !== null && (
        <LoadProblem title="The terms could not be loaded" error={error} onRetry={refetch} />
      )}
      {terms === null && <Text>This site has no terms of use.</Text>}
      {terms && (
        <>
          <Text style={{ whiteSpace: 'pre-wrap', overflowWrap: 'anywhere' }}>{terms.text}</Text>
          <Text c="dimmed">
            {terms.accepted
              ? `You have accepted version ${terms.version}.`
              : `Version ${terms.version}`}
          </Text>
          {!terms.accepted && (
            <Button loading={accept.isPending} onClick={() => accept.mutate(terms.version)}>
              Accept and continue
            </Button>
          )}
        </>
      )}
    </Stack>
  )
}

function useTerms(enabled: boolean): UseQueryResult<TermsJson> {
  return useRead(['terms'], '/site/terms', { enabled })
}
