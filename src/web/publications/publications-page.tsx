import { Button, Skeleton, Stack } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link, useLocation, useSearch } from 'wouter'
import type { PublicationListJson } from '../../api/publications/publication-json.ts'
import { formatBytesOf } from '../../system/formats/format-usage.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useMe } from '../api/queries.ts'
import { HomeHead } from '../home/home-head.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { EmptyNote, Hint, SectionTitle } from '../shell/texts.ts'
import { publishAddress } from './addresses.ts'
import { Offer } from './offer.tsx'
import { PublicationTable } from './publication-table.tsx'
import { PublishJobDialog } from './publish-job-dialog.tsx'
import { PublishPathDialog } from './publish-path-dialog.tsx'
import { usePublications } from './use-publications.ts'

/** Lists what the user has published and may open. `?path=`, `?job=` or `?schedule=` opens the dialog that publishes. */
export function PublicationsPage(): ReactNode {
  const heading = usePageHeading('Publications')
  const me = useMe().data
  const query = usePublications()
  const search = new URLSearchParams(useSearch())
  const [, navigate] = useLocation()
  const close = (): void => navigate('/publications', { replace: true })
  const [path, job, schedule] = [search.get('path'), search.get('job'), search.get('schedule')]
  return (
    <>
      {me?.onlyReads ? (
        <PageTitle ref={heading} mb="md">
          Publications
        </PageTitle>
      ) : (
        <HomeHead section="publications" heading={heading}>
          {query.data?.mayPublish !== 'nothing' && (
            <Button
              component={Link}
              href={publishAddress({ path: '' })}
              leftSection={<IconPlus size={18} />}
            >
              Publish…
            </Button>
          )}
        </HomeHead>
      )}
      <Loading query={query} />
      {query.data && me && <Lists list={query.data} user={me.user} />}
      {path !== null && (
        <PublishPathDialog
          start={path}
          name={search.get('name')}
          session={search.get('from')}
          onClose={close}
        />
      )}
      {job !== null && <PublishJobDialog kind="jobs" id={job} onClose={close} />}
      {schedule !== null && <PublishJobDialog kind="schedules" id={schedule} onClose={close} />}
    </>
  )
}

export function AdminPublicationsPage(): ReactNode {
  return (
    <AdministratorsOnly>
      <AllPublications />
    </AdministratorsOnly>
  )
}

function AllPublications(): ReactNode {
  const heading = usePageHeading('Publications')
  const query = usePublications(true)
  const items = query.data?.items
  return (
    <>
      <AdminHead title="Publications" heading={heading} />
      <Loading query={query} />
      {items?.length === 0 && <EmptyNote>No user has published anything.</EmptyNote>}
      {items && items.length > 0 && (
        <PublicationTable label="All publications" items={items} showsOwner isManaged />
      )}
    </>
  )
}

function Loading({
  query: { isPending, error, refetch },
}: {
  query: ReturnType<typeof usePublications>
}): ReactNode {
  if (isPending) return <Skeleton height={64} radius="md" aria-hidden />
  return (
    <LoadProblem title="The publications could not be loaded" error={error} onRetry={refetch} />
  )
}

function Lists({ list, user }: { list: PublicationListJson; user: string }): ReactNode {
  const { items, mayPublish, usedBytes, limitBytes } = list
  const own = items.filter(({ owner }) => owner === user)
  const others = items.filter(({ owner, mayOpen }) => owner !== user && mayOpen)
  return (
    <Stack>
      {items
        .filter(({ offeredTo }) => offeredTo === user)
        .map((each) => (
          <Offer key={each.id} publication={each} />
        ))}
      {(own.length > 0 || mayPublish !== 'nothing') && <SectionTitle>Yours</SectionTitle>}
      {own.length > 0 ? (
        <>
          <PublicationTable label="Your publications" items={own} isManaged />
          <Hint>Their versions take {formatBytesOf(usedBytes, limitBytes)}.</Hint>
        </>
      ) : (
        mayPublish !== 'nothing' && (
          <EmptyNote>Publish a report or an app to give colleagues a link that lasts.</EmptyNote>
        )
      )}
      <SectionTitle>Published for you</SectionTitle>
      {others.length > 0 ? (
        <PublicationTable label="Published for you" items={others} showsOwner />
      ) : (
        <EmptyNote>No colleague has published anything for you.</EmptyNote>
      )}
    </Stack>
  )
}
