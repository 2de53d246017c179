import { Button, Group, Modal, Skeleton, Stack, Text } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { BinEntry } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { useItems } from '../../api/use-read.ts'
import { useNow } from '../../live/use-now.ts'
import { Ago } from '../../shell/ago.tsx'
import { SmallButton } from '../../shell/buttons.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { Hint } from '../../shell/texts.ts'
import { ConfirmDeletion } from './confirm-deletion.tsx'
import { FOLDERS } from './folder-query.ts'
import styles from './page.module.css'
import { moveFiles, report } from './use-file-changes.ts'

/** How many entries are shown. */
const MAX_ENTRIES = 200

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
  /** The entries to delete after the user has confirmed it. */
  const [asked, setAsked] = useState<readonly BinEntry[] | null>(null)
  const query = near === null ? '' : `?${new URLSearchParams({ near }).toString()}`
  const bin = useItems<BinEntry>([...FOLDERS, 'bin', near], `/files/bin${query}`)
  const move = useMutation({
    mutationFn: ({
      operation,
      entries,
    }: {
      operation: 'restore' | 'erase'
      entries: readonly BinEntry[]
    }) =>
      moveFiles(
        api,
        operation,
        entries.map(({ path }) => path),
      ),
    onSuccess: async (items) => {
      onChanged()
      report('Not everything was possible', items)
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
  const entries = bin.data
  if (entries.length === 0) return <Text c="dimmed">The bin is empty.</Text>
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
      <ul className={styles['bin']}>
        {entries.slice(0, MAX_ENTRIES).map((entry) => (
          <li key={entry.path}>
            <span className={styles['binName']}>
              {entry.name}
              <Hint>
                from {entry.from}, <Ago time={entry.removedAt} now={now} />
              </Hint>
            </span>
            <SmallButton
              aria-label={`Restore ${entry.name}`}
              disabled={move.isPending}
              onClick={() => move.mutate({ operation: 'restore', entries: [entry] })}
            >
              Restore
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
          </li>
        ))}
      </ul>
      {entries.length > MAX_ENTRIES && (
        <Text c="dimmed">And {entries.length - MAX_ENTRIES} older ones.</Text>
      )}
      <Group justify="flex-end">
        <Button variant="default" disabled={move.isPending} onClick={() => setAsked(entries)}>
          Empty bin…
        </Button>
      </Group>
    </Stack>
  )
}
