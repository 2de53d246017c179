import { VisuallyHidden } from '@mantine/core'
import {
  IconArrowDown,
  IconArrowUp,
  IconFile,
  IconFolder,
  IconPhoto,
  IconTable,
} from '@tabler/icons-react'
import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { FileEntry } from '../../../files/protocol.ts'
import { formatChange, formatExactly } from '../../format/format-moment.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import { KIND_LOOKS } from '../../jobs/job-kinds.ts'
import { kindOfFile } from '../../../jobs/requests/file-kinds.ts'
import { chooseView } from '../view/choose-view.ts'
import { folderAddress, viewAddress } from './addresses.ts'
import type { ListChoice } from './folder-query.ts'
import styles from './page.module.css'
import type { Selection } from './use-selection.ts'

/** The height of a row, which the style sheet sets too. */
const ROW_PX = 44
/** Rows above and below the visible ones. */
const MORE = 10
const COLUMNS = [
  ['name', 'Name'],
  ['size', 'Size'],
  ['modifiedAt', 'Changed'],
] as const

/** The range of rows on the screen. */
export interface VisibleRange {
  readonly first: number
  readonly end: number
}

/**
 * The entries of a folder. Only the visible rows exist, so that a folder with very many entries opens at once. The arrow keys
 * move, Space selects, Ctrl+A selects all, and Enter opens. `onKey` gets the other keys.
 */
export function EntryGrid({
  total,
  entryAt,
  choice,
  onChoice,
  selection,
  onShown,
  onKey,
  menuOf,
}: {
  total: number
  /** Returns the entry of a row; undefined while it is loading. */
  entryAt: (row: number) => FileEntry | undefined
  choice: ListChoice
  onChoice: (changes: Partial<ListChoice>) => void
  selection: Selection
  onShown: (shown: VisibleRange) => void
  /** Called for keys that act on an entry or the folder. Returns true if the key did something. */
  onKey: (key: string, entry: FileEntry | undefined) => boolean
  /** Returns the menu of an entry, which the Tab key reaches only in the active row. */
  menuOf: (entry: FileEntry, isActive: boolean) => ReactNode
}): ReactNode {
  const box = useRef<HTMLDivElement>(null)
  const [active, setActive] = useState(0)
  const [place, setPlace] = useState({ top: 0, height: 800 })
  const [anchor, setAnchor] = useState(0)
  /** True after a key has moved to another row, which gets the focus as soon as it exists. */
  const moved = useRef(false)
  const first = Math.max(0, Math.floor(place.top / ROW_PX) - MORE)
  const end = Math.min(total, Math.ceil((place.top + place.height) / ROW_PX) + MORE)
  const current = Math.min(active, total - 1)
  const selected = selection.entries
  const rows = Array.from({ length: Math.max(0, end - first) }, (_, n) => first + n)
  // The selection may have entries that the filter hides, so its size alone is not enough.
  const isAll =
    selected.size >= total &&
    rows.flatMap((row) => entryAt(row) ?? []).every(({ path }) => selected.has(path))
  useEffect(() => onShown({ first, end }), [onShown, first, end])
  useEffect(() => {
    const element = box.current
    if (element === null) return undefined
    const measure = (): void => setPlace({ top: element.scrollTop, height: element.clientHeight })
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    element.addEventListener('scroll', measure, { passive: true })
    return () => {
      observer.disconnect()
      element.removeEventListener('scroll', measure)
    }
  }, [])
  useEffect(() => {
    if (!moved.current) return
    const name = box.current?.querySelector<HTMLElement>(`[data-row="${current}"] [data-name]`)
    if (name == null) return
    moved.current = false
    name.focus({ preventScroll: true })
  })

  const moveTo = (row: number): void => {
    const next = Math.max(0, Math.min(total - 1, row))
    const element = box.current
    if (element !== null) {
      const top = next * ROW_PX
      const { scrollTop, clientHeight } = element
      if (top < scrollTop) element.scrollTop = top
      else if (top + ROW_PX > scrollTop + clientHeight) {
        element.scrollTop = top + ROW_PX - clientHeight
      }
    }
    moved.current = true
    setActive(next)
  }
  const toggle = (row: number, range: boolean): void => {
    const entry = entryAt(row)
    if (entry === undefined) return
    const [from, to] = range ? [Math.min(anchor, row), Math.max(anchor, row)] : [row, row]
    const entries = Array.from({ length: to - from + 1 }, (_, n) => entryAt(from + n))
    setAnchor(row)
    selection.set(
      entries.flatMap((each) => each ?? []),
      !selected.has(entry.path),
    )
  }
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    const isInRow = event.target instanceof Element && event.target.closest('[data-row]') !== null
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'a') {
      event.preventDefault()
      return selection.selectAll()
    }
    if (!isInRow || event.ctrlKey || event.metaKey || event.altKey) return
    const page = Math.max(1, Math.floor(place.height / ROW_PX) - 1)
    const steps: Readonly<Record<string, number>> = {
      ArrowDown: current + 1,
      ArrowUp: current - 1,
      PageDown: current + page,
      PageUp: current - page,
      Home: 0,
      End: total - 1,
    }
    const next = steps[event.key]
    if (next !== undefined) moveTo(next)
    else if (event.key === ' ' && event.target instanceof HTMLAnchorElement) {
      toggle(current, event.shiftKey)
    } else if (!onKey(event.key, entryAt(current))) return
    event.preventDefault()
  }

  return (
    <div
      className={styles['grid']}
      role="grid"
      aria-label="Files"
      aria-rowcount={total + 1}
      aria-multiselectable
      onKeyDown={onKeyDown}
    >
      <div role="row" aria-rowindex={1} className={styles['head']}>
        <span role="columnheader" className={styles['box']}>
          <VisuallyHidden>Selected</VisuallyHidden>
          <input
            type="checkbox"
            aria-label="Select all"
            title="Select all"
            checked={isAll}
            ref={(input) => {
              if (input !== null) input.indeterminate = !isAll && selected.size > 0
            }}
            onChange={isAll ? selection.clear : selection.selectAll}
          />
        </span>
        {COLUMNS.map(([sort, title]) => (
          <span
            key={sort}
            role="columnheader"
            className={styles[sort]}
            aria-sort={sortOf(choice, sort)}
          >
            <button
              type="button"
              onClick={() =>
                onChoice({ sort, descending: choice.sort === sort && !choice.descending })
              }
            >
              {title}
              {choice.sort === sort &&
                (choice.descending ? <IconArrowDown size={14} /> : <IconArrowUp size={14} />)}
            </button>
          </span>
        ))}
        <span role="columnheader" className={styles['menu']}>
          <VisuallyHidden>Actions</VisuallyHidden>
        </span>
      </div>
      <div ref={box} role="rowgroup" className={styles['rows']}>
        <div role="presentation" style={{ height: total * ROW_PX, position: 'relative' }}>
          {rows.map((row) => {
            const entry = entryAt(row)
            return (
              <div
                key={row}
                role="row"
                data-row={row}
                aria-rowindex={row + 2}
                aria-selected={entry !== undefined && selected.has(entry.path)}
                className={styles['row']}
                style={{ top: row * ROW_PX }}
                onFocus={() => setActive(row)}
              >
                {entry === undefined ? (
                  <span role="gridcell" className={styles['name']}>
                    <span className={styles['loading']} data-name tabIndex={-1}>
                      Loading…
                    </span>
                  </span>
                ) : (
                  <Row
                    entry={entry}
                    isActive={row === current}
                    isSelected={selected.has(entry.path)}
                    onToggle={(range) => toggle(row, range)}
                    menu={menuOf(entry, row === current)}
                  />
                )}
              </div>
            )
          })}
        </div>
      </div>
    </div>
  )
}

function sortOf({ sort, descending }: ListChoice, column: string) {
  if (sort !== column) return 'none'
  return descending ? 'descending' : 'ascending'
}

function Row({
  entry,
  isActive,
  isSelected,
  onToggle,
  menu,
}: {
  entry: FileEntry
  isActive: boolean
  isSelected: boolean
  onToggle: (range: boolean) => void
  menu: ReactNode
}): ReactNode {
  const { name, path, kind, size, modifiedAt, link } = entry
  const tabIndex = isActive ? 0 : -1
  return (
    <>
      <span role="gridcell" className={styles['box']}>
        <input
          type="checkbox"
          aria-label={`Select ${name}`}
          checked={isSelected}
          tabIndex={tabIndex}
          onChange={({ nativeEvent }) =>
            onToggle('shiftKey' in nativeEvent && nativeEvent.shiftKey === true)
          }
        />
      </span>
      <span role="gridcell" className={styles['name']}>
        <EntryIcon entry={entry} />
        {kind === 'other' ? (
          <span data-name tabIndex={tabIndex} title="This cannot be opened.">
            {name}
          </span>
        ) : (
          <Link
            href={kind === 'directory' ? folderAddress(path) : viewAddress(path)}
            data-name
            tabIndex={tabIndex}
            title={name}
          >
            {name}
          </Link>
        )}
        {kind === 'directory' && <VisuallyHidden>, folder</VisuallyHidden>}
        {link && <span className={styles['link']}>link</span>}
      </span>
      <span role="gridcell" className={styles['size']}>
        {kind === 'file' && formatBytes(size)}
      </span>
      <span role="gridcell" className={styles['modifiedAt']}>
        <time dateTime={modifiedAt} title={formatExactly(modifiedAt)}>
          {formatChange(modifiedAt)}
        </time>
      </span>
      <span role="gridcell" className={styles['menu']}>
        {menu}
      </span>
    </>
  )
}

function EntryIcon({ entry: { kind, name } }: { entry: FileEntry }): ReactNode {
  if (kind === 'directory') return <IconFolder size={20} aria-hidden className={styles['folder']} />
  const runnable = kindOfFile(name)
  const view = chooseView(name)
  const Picture =
    runnable !== null
      ? KIND_LOOKS[runnable].icon
      : view === 'picture'
        ? IconPhoto
        : view === 'table'
          ? IconTable
          : IconFile
  return <Picture size={20} aria-hidden />
}
