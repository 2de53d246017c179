import { Button, Group, Loader, Modal, Stack, Text } from '@mantine/core'
import { notifications } from '@mantine/notifications'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { Moved, NamedPath, Relocation } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { offerToFollow } from '../../schedules/follow-moves.tsx'
import { Problem } from '../../shell/load-problem.tsx'
import { Hint } from '../../shell/texts.ts'
import { FileBrowser } from '../file-browser.tsx'
import { isTextPath } from './addresses.ts'
import { FOLDERS } from './folder-query.ts'
import { moveFiles, report } from './use-file-changes.ts'

/** Files and folders that the user wants to move or copy. */
export interface Relocating {
  readonly operation: 'move' | 'copy'
  readonly entries: readonly NamedPath[]
  /** The folder that they are in. */
  readonly from: string
}

const WORDS = {
  move: { verb: 'Move', running: 'Moving…', done: 'Moved' },
  copy: { verb: 'Copy', running: 'Copying…', done: 'Copied' },
} as const

/** How many of the names that exist already are shown. */
const MAX_NAMES = 5

type Attempt = Omit<Relocation, 'paths'> & { readonly entries: readonly NamedPath[] }

/** Asks for a folder, moves or copies files there, and asks what to do with names that exist already. */
export function RelocateDialog({
  relocating: { operation, entries, from },
  onProgress,
  onClose,
}: {
  relocating: Relocating
  /** Called with a sentence about all that has arrived so far. */
  onProgress: (result: string) => void
  onClose: () => void
}): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const { verb, running, done } = WORDS[operation]
  const [arrived, setArrived] = useState<readonly NamedPath[]>([])
  const [conflict, setConflict] = useState<Omit<Attempt, 'ifExists'> | null>(null)
  const [problem, setProblem] = useState<string | null>(null)
  const relocate = useMutation({
    mutationFn: ({ entries: wanted, ...more }: Attempt) =>
      moveFiles(
        api,
        operation,
        wanted.map(({ path }) => path),
        more,
      ),
    onMutate: () => setProblem(null),
    onSuccess: (items, { entries: wanted, folder }) => {
      const all = [...arrived, ...wanted.filter((_, n) => items[n]?.problem === null)]
      const existing = wanted.filter((_, n) => items[n]?.code === 'FILE_EXISTS')
      const failed = items.filter(({ code }) => code !== null && code !== 'FILE_EXISTS')
      // Nothing has changed, so the user can make another choice.
      if (failed.length === items.length) return setProblem(failed[0]?.problem ?? null)
      setArrived(all)
      if (all.length > 0) onProgress(`${done} ${counted(all)} to ${folder}.`)
      report(`Not everything could be ${done.toLowerCase()}`, failed)
      showNotes(items)
      if (operation === 'move') {
        void offerToFollow(
          api,
          items.flatMap(({ path, newPath }) =>
            newPath === null ? [] : { from: path, to: newPath },
          ),
        )
      }
      if (existing.length === 0) onClose()
      else setConflict({ entries: existing, folder })
    },
    onError: ({ message }) => setProblem(message),
    onSettled: () => void queries.invalidateQueries({ queryKey: FOLDERS }),
  })
  const start = (attempt: Attempt): void => {
    if (relocate.isPending) return
    if (operation === 'move' && attempt.folder === from) {
      setProblem('Choose another folder than the current one.')
    } else relocate.mutate(attempt)
  }
  return (
    <Modal
      opened
      onClose={onClose}
      title={`${verb} ${counted(entries)}`}
      size="lg"
      centered
      closeOnEscape={!relocate.isPending}
      closeOnClickOutside={!relocate.isPending}
      withCloseButton={!relocate.isPending}
    >
      <Stack>
        {conflict === null ? (
          <FileBrowser
            wanted="folder"
            start={isTextPath(from) ? from : null}
            pickLabel={`${verb} here`}
            onPick={(folder) => start({ entries, folder, ifExists: 'refuse' })}
          />
        ) : (
          <Conflict
            {...conflict}
            isPending={relocate.isPending}
            onChoice={(ifExists) => start({ ...conflict, ifExists })}
            onSkip={onClose}
          />
        )}
        {relocate.isPending && (
          <Group gap="xs" role="status">
            <Loader size="xs" aria-hidden /> {running}
          </Group>
        )}
        {problem !== null && <Problem>{problem}</Problem>}
      </Stack>
    </Modal>
  )
}

function Conflict({
  entries,
  folder,
  isPending,
  onChoice,
  onSkip,
}: Omit<Attempt, 'ifExists'> & {
  isPending: boolean
  onChoice: (ifExists: Relocation['ifExists']) => void
  onSkip: () => void
}): ReactNode {
  const names = entries.slice(0, MAX_NAMES).map(({ name }) => name)
  const more = entries.length > MAX_NAMES ? ` and ${entries.length - MAX_NAMES} more` : ''
  return (
    <>
      <Text role="alert" style={{ overflowWrap: 'anywhere' }}>
        {folder} already has {names.join(', ') + more}.
      </Text>
      <Hint>
        “Keep both” adds a number to the new name. “Replace” puts the old file, or the whole old
        folder, into the bin.
      </Hint>
      <Group justify="flex-end">
        <Button variant="default" disabled={isPending} onClick={onSkip}>
          Skip
        </Button>
        <Button variant="default" disabled={isPending} onClick={() => onChoice('replace')}>
          Replace
        </Button>
        {/* The button that had the focus is gone. */}
        <Button autoFocus disabled={isPending} onClick={() => onChoice('keepBoth')}>
          Keep both
        </Button>
      </Group>
    </>
  )
}

function showNotes(items: readonly Moved[]): void {
  const notes = items.flatMap(({ note }) => note ?? [])
  if (notes.length === 0) return
  const more = notes.length > MAX_NAMES ? ` There are ${notes.length - MAX_NAMES} more notes.` : ''
  const message = notes.slice(0, MAX_NAMES).join(' ') + more
  notifications.show({ title: 'About this move', message, autoClose: false })
}

function counted(entries: readonly NamedPath[]): string {
  return entries.length === 1 ? (entries[0]?.name ?? '') : `${entries.length} files and folders`
}
