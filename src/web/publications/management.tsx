import { Alert, Anchor, Group, Stack, Text } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import { choiceWords, readerWords } from '../../api/publications/publication-words.ts'
import type { PublishedJson } from '../../api/publications/published.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'
import { formatExactly } from '../format/format-moment.ts'
import { SmallButton, TinyButton } from '../shell/buttons.tsx'
import { Cell, FigureCell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { Problem } from '../shell/load-problem.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { Hint, SectionTitle } from '../shell/texts.ts'
import { LogText } from '../start/log-text.tsx'
import { plainText } from '../start/output-text.ts'
import { OutputView } from '../start/output-view.tsx'
import { useOutput } from '../start/use-output.ts'
import { OwnerActions } from './owner-actions.tsx'
import { showWarnings } from './publish-dialog.tsx'
import { ReadersField } from './readers-field.tsx'
import { type Managed, useAction, useVersions } from './use-publications.ts'

/** The settings of a publication. Administrators see neither its versions nor its log. */
export function Management({ isOwner, ...props }: Managed & { isOwner: boolean }): ReactNode {
  const { publication, managed } = props
  const { next, problem, crash, visits, readers, session, state, schedule } = managed
  const unlink = useAction(publication, 'PATCH')
  return (
    <Stack>
      {next && (
        <Alert role="status">The new version is starting. It takes over once it answers.</Alert>
      )}
      <Failure title="Readers have not got the newest version" failure={problem} />
      <Failure title="The app has crashed" failure={crash} />
      <Text size="sm">
        {formatCount(visits, 'visit')}. Readers: {readerWords(readers)}.
      </Text>
      {isOwner && schedule !== null && (
        <Group gap="xs">
          <Text size="sm">
            Each good{' '}
            <Anchor component={Link} href={`/jobs?schedule=${schedule}`} inherit underline="always">
              run of its schedule
            </Anchor>{' '}
            becomes a new version.
          </Text>
          <TinyButton
            onClick={() =>
              unlink.mutate(
                { schedule: null },
                { onError: (error) => showProblem('The schedule still publishes', error) },
              )
            }
          >
            Stop publishing its runs
          </TinyButton>
        </Group>
      )}
      {isOwner && <Readers key={readers.join()} {...props} />}
      {isOwner && <Versions publication={publication} />}
      {isOwner && state !== null && <SectionTitle>Log</SectionTitle>}
      {isOwner && state === 'asleep' && (
        <Hint>The app sleeps. Its log begins with the next visit.</Hint>
      )}
      {isOwner && session !== null && state !== 'asleep' && <Log session={session} />}
      <OwnerActions {...props} />
    </Stack>
  )
}

function Failure({
  title,
  failure,
}: {
  title: string
  failure: Managed['managed']['problem']
}): ReactNode {
  if (failure === null) return null
  return (
    <Problem title={title}>
      <Text size="sm" mb="xs">
        {formatExactly(failure.at)}: {failure.message}
      </Text>
      {failure.log && <LogText label="Last lines of the log" text={plainText(failure.log)} />}
    </Problem>
  )
}

function Log({ session }: { session: string }): ReactNode {
  return <OutputView output={useOutput(session, true)} label="Log of the app" />
}

function Readers({ publication, managed: { readers: seenReaders } }: Managed): ReactNode {
  const [readers, setReaders] = useState(seenReaders)
  const change = useAction<PublishedJson>(publication, 'PATCH')
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    void change.mutateAsync({ readers, seenReaders }).then(
      ({ warnings }) => showWarnings(warnings),
      (error: Error) => showProblem('The readers were not changed', error),
    )
  }
  return (
    <Stack component="form" onSubmit={submit} gap="xs" maw={560}>
      <ReadersField readers={readers} onChange={setReaders} />
      <SmallButton
        type="submit"
        w="fit-content"
        loading={change.isPending}
        disabled={readers.join() === seenReaders.join()}
      >
        Save readers
      </SmallButton>
    </Stack>
  )
}

function Versions({ publication }: { publication: PublicationJson }): ReactNode {
  const versions = useVersions(publication).data?.filter(({ number }) => number !== null) ?? []
  const choose = useAction(publication, 'PUT', '/current')
  const goBack = (number: number | null): void =>
    choose.mutate(
      { number },
      { onError: (error) => showProblem('The version was not changed', error) },
    )
  if (versions.length === 0) return null
  return (
    <>
      <SectionTitle>Versions</SectionTitle>
      <CardTable label="Versions" columns={['Version', 'Date', 'Content', 'Size']} hasActions>
        {versions.map((version) => (
          <tr role="row" key={version.id} className={card['row']}>
            <FigureCell label="Version">{version.number}</FigureCell>
            <Cell label="Date">{formatExactly(version.ranAt ?? version.createdAt)}</Cell>
            <Cell label="Content">
              {choiceWords(version)}. From {version.source ?? `job ${version.job}`}
            </Cell>
            <FigureCell label="Size">{formatBytes(version.bytes)}</FigureCell>
            <td role="cell">
              {version.id === publication.current?.id ? (
                'Current'
              ) : (
                <TinyButton
                  aria-label={`Use version ${version.number}`}
                  onClick={() => goBack(version.number)}
                >
                  Use this version
                </TinyButton>
              )}
            </td>
          </tr>
        ))}
      </CardTable>
    </>
  )
}
