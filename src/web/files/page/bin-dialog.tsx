import { Button, Group, Modal, Skeleton, Stack, Text } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { notifications } from '@mantine/notifications'
import { keepPreviousData, useMutation, useQueryClient } from '@tanstack/react-query'
import { useRef, useState, type ReactNode } from 'react'
import type { BinEntry } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { useRead } from '../../api/use-read.ts'
import { SearchField } from '../../list/search-field.tsx'
import { useNow } from '../../live/use-now.ts'
import { Ago } from '../../shell/ago.tsx'
import { SmallButton } from '../../shell/buttons.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { Hint } from '../../shell/texts.ts'
import { useIsReadOnly } from '../../teams/use-teams.ts'
import { binPath, type BinResponse, readWholeBin } from './bin-query.ts'
import { ConfirmDeletion } from './confirm-deletion.tsx'
import { FOLDERS } from './folder-query.ts'
import styles from './page.module.css'
import { moveFiles, report } from './use-file-changes.ts'

const PAGE_ENTRIES = 100
const TYPING_MS = 250

/** The removed files and folders, which can be restored or deleted for good. */
export function BinDialog({
  opened,
  near,
  onChanged,
  onClose,
}: {
  opened: boolean
  /** The folder on the page, which may be on a file system with its own bin. */
  near: string | null
  /** Called after files have left the bin. */
  onChanged: () => void
  onClose: () => void
}): ReactNode {
  return (
    <Modal opened={opened} onClose={onClose} title="Bin" size="lg">
      {opened && <Bin near={near} onChanged={onChanged} />}
    </Modal>
  )
}

function Bin({ near, onChanged }: { near: string | null; onChanged: () => void }): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const now = useNow(60_000)
  const isReadOnly = useIsReadOnly()
  /** The entries to delete after the user has confirmed it. */
  const [asked, setAsked] = useState<readonly BinEntry[] | null>(null)
  /** The path in the bin of the entry whose name is taken. */
  const [taken, setTaken] = useState<string>()
  const [typed, setTyped] = useState('')
  const [filter] = useDebouncedValue(typed.trim(), TYPING_MS)
  const [offset, setOffset] = useState(0)
  const search = useRef<HTMLInputElement>(null)
  const query = { near, filter, offset, limit: PAGE_ENTRIES }
  const bin = useRead<BinResponse>([...FOLDERS, 'bin', query], binPath(query), {
    placeholderData: keepPreviousData,
  })
  const askForAll = useMutation({
    mutationFn: async () =>
      (await readWholeBin(api, { near, filter })).filter(({ path }) => !isReadOnly(path)),
    onSuccess: (all) => setAsked(all.length > 0 ? all : null),
    onError: (error) => showProblem('The bin could not be loaded', error),
  })
  const move = useMutation({
    mutationFn: ({
      operation,
      entries,
      keepBoth,
    }: {
      operation: 'restore' | 'erase'
      entries: readonly BinEntry[]
      keepBoth?: true
    }) =>
      moveFiles(
        api,
        operation,
        entries.map(({ path }) => path),
        // The newest entry is first.
        operation === 'erase'
          ? { removedUntil: entries[0]?.removedAt }
          : { ...(keepBoth && { keepBoth }) },
      ),
    onSuccess: async (items, { operation, keepBoth }) => {
      const [first] = items
      const isTaken = operation === 'restore' && !keepBoth && first?.code === 'FILE_EXISTS'
      setTaken(isTaken ? first.path : undefined)
      if (isTaken) return
      if (keepBoth && first?.newPath)
        notifications.show({ message: `Restored as ${first.newPath}` })
      onChanged()
      report('Not everything was possible', items)
      for (const { note } of items) if (note) notifications.show({ message: note })
      await queries.invalidateQueries({ queryKey: FOLDERS })
    },
    onError: (error) => showProblem('The bin could not be changed', error),
    onSettled: () => setAsked(null),
  })
  if (bin.error !== null) {
    return (
      <LoadProblem title="The bin could not be loaded" error={bin.error} onRetry={bin.refetch} />
    )
  }
  if (bin.data === undefined) return <Skeleton height={120} radius="md" aria-hidden />
  const { items: entries, total = entries.length } = bin.data
  if (offset > 0 && offset >= total && !bin.isPlaceholderData)
    setOffset(Math.max(0, offset - PAGE_ENTRIES))
  if (total === 0 && typed + filter === '' && !bin.isPlaceholderData)
    return <Text c="dimmed">The bin is empty.</Text>
  if (asked !== null) {
    return (
      <ConfirmDeletion
        names={asked.map(({ name }) => name)}
        isPending={move.isPending}
        onConfirm={() => move.mutate({ operation: 'erase', entries: asked })}
        onCancel={() => setAsked(null)}
      />
    )
  }
  return (
    <Stack>
      <Group>
        <SearchField
          label="Search the bin"
          placeholder="Name or folder"
          value={typed}
          onChange={(text) => {
            setTyped(text)
            setOffset(0)
          }}
          search={search}
        />
      </Group>
      <ul className={styles['bin']}>
        {entries.map((entry) => (
          <li key={entry.path}>
            <span className={styles['binName']}>
              {entry.name}
              <Hint>
                from {entry.from}, <Ago time={entry.removedAt} now={now} />
              </Hint>
              {entry.path === taken && (
                <Text size="sm" role="alert">
                  This name is taken there. “Keep both” adds a number to the restored one.
                </Text>
              )}
            </span>
            {!isReadOnly(entry.path) && (
              <>
                <SmallButton
                  aria-label={`${entry.path === taken ? 'Keep both:' : 'Restore'} ${entry.name}`}
                  disabled={move.isPending}
                  onClick={() =>
                    move.mutate({
                      operation: 'restore',
                      entries: [entry],
                      ...(entry.path === taken && { keepBoth: true }),
                    })
                  }
                >
                  {entry.path === taken ? 'Keep both' : 'Restore'}
                </SmallButton>
                <Button
                  size="compact-md"
                  fz="sm"
                  variant="subtle"
                  color="gray"
                  c="var(--mantine-color-text)"
                  aria-label={`Delete ${entry.name} for good`}
                  disabled={move.isPending}
                  onClick={() => setAsked([entry])}
                >
                  Delete…
                </Button>
              </>
            )}
          </li>
        ))}
      </ul>
      <Group justify="space-between">
        <Pages offset={offset} shown={entries.length} total={total} onOffset={setOffset} />
        <Button
          variant="default"
          disabled={move.isPending || entries.every(({ path }) => isReadOnly(path))}
          loading={askForAll.isPending}
          onClick={() => askForAll.mutate()}
        >
          {filter === '' ? 'Empty bin…' : 'Delete all matches…'}
        </Button>
      </Group>
    </Stack>
  )
}

function Pages({
  offset,
  shown,
  total,
  onOffset,
}: {
  offset: number
  shown: number
  total: number
  onOffset: (offset: number) => void
}): ReactNode {
  // The buttons stay enabled at both ends, so that they keep the focus.
  const button = (label: string, next: number) => {
    const exists = next >= 0 && next < total
    return (
      <Button
        variant="default"
        aria-disabled={!exists}
        {...(!exists && { 'data-disabled': true })}
        onClick={() => exists && onOffset(next)}
      >
        {label}
      </Button>
    )
  }
  return (
    <Group gap="xs">
      {shown < total && button('Newer', offset - PAGE_ENTRIES)}
      {shown < total && button('Older', offset + PAGE_ENTRIES)}
      <Text c="dimmed" role="status">
        {total === 0 ? 'Nothing matches.' : `${offset + 1} to ${offset + shown} of ${total}`}
      </Text>
    </Group>
  )
}
