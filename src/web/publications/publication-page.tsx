import { Alert, Anchor, Group, Skeleton, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import { versionWords } from '../../api/publications/publication-words.ts'
import { ApiError } from '../api/api.ts'
import { useMe } from '../api/queries.ts'
import { formatExactly } from '../format/format-moment.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { Hint } from '../shell/texts.ts'
import { manageAddress, publishAddress } from './addresses.ts'
import { Management } from './management.tsx'
import { CopyFiles, entryAddress, PublicationContent } from './publication-content.tsx'
import { CopyLink, PublicationSign } from './publication-table.tsx'
import { usePublication } from './use-publications.ts'

/** Shows a notebook or file to its readers. With `?manage`, and for other forms, its owner gets the settings. */
export function PublicationPage({ id }: { id: string }): ReactNode {
  const { data, error, refetch } = usePublication(id)
  // A reader who was removed must not keep the content.
  const publication = error instanceof ApiError && error.status === 404 ? undefined : data
  const heading = usePageHeading(publication?.name ?? 'Publication')
  return (
    <Stack gap="sm">
      <Anchor component={Link} href="/publications" size="sm" w="fit-content">
        All publications
      </Anchor>
      <PageTitle ref={heading}>{publication?.name ?? 'Publication'}</PageTitle>
      <LoadProblem title="The publication could not be loaded" error={error} onRetry={refetch} />
      {publication ? (
        <Details publication={publication} />
      ) : (
        error === null && <Skeleton height={120} radius="md" aria-hidden />
      )}
    </Stack>
  )
}

function Details({ publication }: { publication: PublicationJson }): ReactNode {
  const { id, name, owner, url, current, closed, mayOpen, managed } = publication
  const me = useMe().data
  const wantsSettings = new URLSearchParams(useSearch()).has('manage') && managed !== undefined
  const isOpen = mayOpen && closed === null && current !== null
  const showsContent = isOpen && !wantsSettings && ['notebook', 'file'].includes(current.form)
  const isOwner = me?.user === owner
  const latest = managed?.next ?? current
  return (
    <>
      <Group justify="space-between" gap="xs">
        <Group gap="xs">
          {!showsContent && <PublicationSign publication={publication} />}
          {current && (
            <Hint>
              {versionWords(current)} by {owner}. {current.ranAt ? 'Result of' : 'Published'}{' '}
              {formatExactly(current.ranAt ?? current.createdAt)}.
            </Hint>
          )}
        </Group>
        <Group gap="xs">
          {isOpen && !showsContent && (
            <SmallButton component="a" href={url} variant="filled">
              Open
            </SmallButton>
          )}
          {showsContent && (
            <SmallButton component="a" href={entryAddress(publication, current)} download>
              Download
            </SmallButton>
          )}
          {showsContent && current.hasCode && !me?.onlyReads && (
            <CopyFiles publication={publication} />
          )}
          <CopyLink publication={publication} />
          {showsContent && managed && (
            <SmallButton component={Link} href={manageAddress(id)}>
              Manage
            </SmallButton>
          )}
          {isOwner && !showsContent && managed?.schedule === null && latest?.job == null && (
            <SmallButton
              component={Link}
              href={publishAddress({ path: latest?.source ?? '', name })}
            >
              Publish again…
            </SmallButton>
          )}
        </Group>
      </Group>
      {closed !== null && <Alert color="yellow">{closed}</Alert>}
      {current === null && !managed && (
        <Text>
          It has no version at the moment. Its owner or its schedule publishes the next one.
        </Text>
      )}
      {showsContent ? (
        <PublicationContent key={current.id} publication={publication} version={current} />
      ) : (
        managed && <Management publication={publication} managed={managed} isOwner={isOwner} />
      )}
    </>
  )
}
