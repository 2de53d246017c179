import { Button, CloseButton } from '@mantine/core'
import { type Icon, IconCopy, IconDownload, IconFolderShare, IconTrash } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { FileEntry } from '../../../files/protocol.ts'
import { SmallButton } from '../../shell/buttons.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { downloadAll } from './addresses.ts'
import styles from './page.module.css'
import type { FileChanges } from './use-file-changes.ts'
import type { Selection } from './use-selection.ts'

/** Each entry is a download of its own, and users cannot cancel those that have not begun. */
const MAX_DOWNLOADS = 100

/**
 * The actions for the selected files, or else the result of the last change. The bar is always there and has one height,
 * so that rows never move under the pointer.
 */
export function ActionBar({
  selection,
  changes,
  result,
  isWritable,
  onRelocate,
  onRemove,
}: {
  selection: Pick<Selection, 'entries' | 'clear'>
  changes: Pick<FileChanges, 'removed' | 'undo' | 'forget' | 'isPending'>
  /** What the last move or copy has done. */
  result: string | null
  /** True if the user may change the folder. */
  isWritable: boolean
  onRelocate: (operation: 'move' | 'copy', entries: readonly FileEntry[]) => void
  onRemove: (entries: readonly FileEntry[]) => void
}): ReactNode {
  const { size } = selection.entries
  const entries = (): readonly FileEntry[] => [...selection.entries.values()]
  if (size > 0) {
    return (
      <div className={styles['bar']} data-active role="group" aria-label="Selected files">
        <span role="status">{size} selected</span>
        <Action label="Download" icon={IconDownload} onClick={() => download(entries())} />
        {isWritable && (
          <Action
            label="Move…"
            icon={IconFolderShare}
            onClick={() => onRelocate('move', entries())}
          />
        )}
        <Action label="Copy…" icon={IconCopy} onClick={() => onRelocate('copy', entries())} />
        {isWritable && (
          <Action label="Remove" icon={IconTrash} onClick={() => onRemove(entries())} />
        )}
        <CloseButton aria-label="Clear the selection" title="Clear" onClick={selection.clear} />
      </div>
    )
  }
  const names = changes.removed?.names
  const text = names === undefined ? result : removedText(names)
  return (
    <div className={styles['bar']} data-active={text !== null || undefined}>
      <span role="status" title={text ?? undefined}>
        {text ??
          (isWritable
            ? 'Select files to move, copy, download or remove them.'
            : 'Select files to copy or download them.')}
      </span>
      {names !== undefined && (
        <>
          <Button size="compact-md" fz="sm" loading={changes.isPending} onClick={changes.undo}>
            Undo
          </Button>
          <CloseButton aria-label="Close" onClick={changes.forget} />
        </>
      )}
    </div>
  )
}

function Action(deps: { label: string; icon: Icon; onClick: () => void }): ReactNode {
  const { label, icon: Picture, onClick } = deps
  return (
    <SmallButton aria-label={label} title={label} onClick={onClick}>
      <Picture size={18} aria-hidden />
      <span className={styles['actionLabel']}>{label}</span>
    </SmallButton>
  )
}

function removedText(names: readonly string[]): string {
  return names.length === 1
    ? `${names[0]} is in the bin.`
    : `${names.length} files and folders are in the bin.`
}

function download(entries: readonly FileEntry[]): void {
  if (entries.length <= MAX_DOWNLOADS) return void downloadAll(entries)
  const advice = `Select at most ${MAX_DOWNLOADS} files, or choose “Use this folder”, then “Download as ZIP”.`
  showProblem('These are too many downloads', new Error(advice))
}
