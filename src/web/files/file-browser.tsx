import { Button, Checkbox, Group, Loader, TextInput } from '@mantine/core'
import { IconSearch } from '@tabler/icons-react'
import { useId, useState, type KeyboardEvent, type ReactNode } from 'react'
import { ApiError } from '../api/api.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PendingNote } from '../shell/pending-note.tsx'
import { storedText } from '../shell/storage.ts'
import { FinePrint } from '../shell/texts.ts'
import { useTeams } from '../teams/use-teams.ts'
import { Crumbs } from './crumbs.tsx'
import { FileOptions } from './file-options.tsx'
import type { FileEntry } from './file-view.ts'
import styles from './files.module.css'
import { pathOf, shownEntries, type SelectionKind } from './shown-entries.ts'
import { useFolder } from './use-folder.ts'
import { formatCount } from '../../system/formats/format-count.ts'

/**
 * Browses the user's folders to choose a file or folder, all from one field: typing filters, the arrow keys move, Enter
 * chooses a file or opens a folder, and Backspace in the empty field opens the parent folder.
 */
export function FileBrowser({
  wanted,
  start,
  pickLabel = 'Use this folder',
  onPick,
}: {
  wanted: SelectionKind
  /** The first folder; null for the one of the last chosen file. */
  start: string | null
  /** The text of the button that chooses the open folder. */
  pickLabel?: string
  onPick: (path: string) => void
}): ReactNode {
  const id = useId()
  const [place, setPlace] = useState(() => ({ path: start ?? lastFolder.read(), isChosen: false }))
  const [text, setText] = useState('')
  const [all, setAll] = useState(false)
  const [active, setActive] = useState(0)
  const folder = useFolder(place.path)
  const { data, error } = folder
  // The remembered folder may have been deleted.
  const isGone = error instanceof ApiError && error.status >= 400 && error.status < 500
  if (isGone && !place.isChosen && place.path !== null) setPlace({ path: null, isChosen: true })
  const { entries, hidden } = shownEntries(data?.entries ?? [], { wanted, all, text })
  const home = useFolder(text.startsWith('~') ? null : place.path).data?.path
  const typedPath = parseTypedPath(text, home)
  const current = Math.min(active, entries.length - 1)

  const go = (path: string | null): void => {
    setPlace({ path, isChosen: true })
    setText('')
    setActive(0)
  }
  const take = ({ kind, name }: FileEntry): void => {
    if (data === undefined || kind === 'other') return
    const path = pathOf(data.path, name)
    if (kind === 'directory') return go(path)
    lastFolder.write(data.path)
    onPick(path)
  }
  const onKeyDown = (event: KeyboardEvent<HTMLInputElement>): void => {
    const chosen = entries[current]
    switch (event.key) {
      case 'ArrowDown':
        setActive(Math.min(current + 1, entries.length - 1))
        break
      case 'ArrowUp':
        setActive(Math.max(current - 1, 0))
        break
      case 'PageDown':
        setActive(Math.min(current + PAGE, entries.length - 1))
        break
      case 'PageUp':
        setActive(Math.max(current - PAGE, 0))
        break
      case 'Enter':
        if (typedPath !== undefined) go(typedPath)
        else if (chosen !== undefined) take(chosen)
        break
      case 'Backspace':
        if (text !== '' || data?.parent == null) return
        go(data.parent)
        break
      default:
        return
    }
    event.preventDefault()
  }

  return (
    <div className={styles['browser']} role="group" aria-label={TITLES[wanted]}>
      <Crumbs path={data?.path ?? place.path} onGo={go} onHome={() => go(null)} />
      <TeamButtons onGo={go} />
      <Group gap="sm" wrap="wrap">
        <TextInput
          className={styles['filter']}
          role="combobox"
          aria-label="Filter this folder"
          aria-expanded={error === null}
          {...(error === null && { 'aria-controls': `${id}-list` })}
          aria-autocomplete="list"
          aria-describedby={`${id}-keys`}
          {...(entries.length > 0 && { 'aria-activedescendant': `${id}-${current}` })}
          placeholder="Type to filter"
          leftSection={<IconSearch size={16} aria-hidden />}
          value={text}
          maxLength={255}
          spellCheck={false}
          autoComplete="off"
          data-autofocus
          onChange={(event) => {
            setText(event.currentTarget.value)
            setActive(0)
          }}
          onKeyDown={onKeyDown}
        />
        <Checkbox
          label={wanted === 'folder' ? 'Show hidden folders' : 'Show all files'}
          checked={all}
          onChange={(event) => setAll(event.currentTarget.checked)}
        />
      </Group>
      <PendingNote reason={folder.failureReason} />
      {error !== null && (
        <LoadProblem
          title="The folder could not be loaded"
          error={error}
          onRetry={folder.refetch}
        />
      )}
      {error === null && (
        <FileOptions
          id={id}
          entries={entries}
          current={current}
          onTake={take}
          onActive={setActive}
        />
      )}
      <Group justify="space-between" gap="xs">
        <FinePrint role="status">
          {data === undefined && error === null && (
            <Group component="span" gap="xs">
              <Loader size="xs" aria-hidden /> Loading the folder…
            </Group>
          )}
          {data !== undefined &&
            (typedPath === undefined
              ? statusOf({ entries, hidden, text, wanted, more: data.more })
              : 'Press Enter to open this folder.')}
        </FinePrint>
        {wanted === 'folder' && data !== undefined && (
          <Button
            size="compact-md"
            fz="sm"
            variant="light"
            disabled={text !== ''}
            onClick={() => onPick(data.path)}
          >
            {pickLabel}
          </Button>
        )}
      </Group>
      <FinePrint id={`${id}-keys`} className={styles['keys']}>
        Keys: arrows to move, Enter to open, Backspace for the parent folder.
      </FinePrint>
    </div>
  )
}

/** Leads to the user's team folders, whose links in the home appear only when a session starts. */
function TeamButtons({ onGo }: { onGo: (path: string) => void }): ReactNode {
  const teams = useTeams().data?.items ?? []
  if (teams.length === 0) return null
  return (
    <Group role="group" aria-label="Your teams" gap="xs">
      <FinePrint>Your teams:</FinePrint>
      {teams.map(({ name, path }) => (
        <SmallButton key={name} onClick={() => onGo(path)}>
          {name}
        </SmallButton>
      ))}
    </Group>
  )
}

/** Returns the path that a text means if it begins with / or ~/. */
function parseTypedPath(text: string, home: string | undefined): string | undefined {
  if (text.startsWith('/')) return text
  return /^~(?:\/|$)/.test(text) && home !== undefined ? home + text.slice(1) : undefined
}

const PAGE = 10
const TITLES: Readonly<Record<SelectionKind, string>> = {
  script: 'Your files',
  file: 'Your files',
  folder: 'Your folders',
}

function statusOf({
  entries,
  hidden,
  text,
  wanted,
  more,
}: {
  entries: readonly FileEntry[]
  hidden: number
  text: string
  wanted: SelectionKind
  more: boolean
}): string {
  const what = {
    script: 'scripts, notebooks or folders',
    file: 'files or folders',
    folder: 'folders',
  }[wanted]
  const found =
    entries.length > 0
      ? formatCount(entries.length, 'entry', 'entries')
      : text === ''
        ? `No ${what} here`
        : 'No matches'
  const others = hidden > 0 && wanted !== 'folder' ? `, ${hidden} hidden` : ''
  const rest = more
    ? ' This folder is too large to list completely. To open a folder, type its full path and press Enter.'
    : ''
  return `${found}${others}.${rest}`
}

/** The folder of the last chosen file. */
const lastFolder = storedText('localStorage', 'atelier-job-folder')
