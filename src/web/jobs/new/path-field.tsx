import { Button, Group, TextInput } from '@mantine/core'
import { IconFolderOpen, IconFolderSearch } from '@tabler/icons-react'
import { useId, useRef, useState, type ReactNode } from 'react'
import { useHome } from '../../api/queries.ts'
import { FileBrowser } from '../../files/file-browser.tsx'
import { fullPath } from '../../files/home-paths.ts'
import type { SelectionKind } from '../../files/shown-entries.ts'
import styles from './new-job.module.css'

/** A field for the path of a file or folder; the user can type it or browse. */
export function PathField({
  wanted,
  label,
  description,
  placeholder,
  value,
  start,
  onChange,
  error,
  openedFirst = false,
}: {
  wanted: SelectionKind
  label: string
  description?: string
  placeholder: string
  value: string
  /** The folder where browsing starts, as typed; null for the last one. */
  start: string | null
  onChange: (path: string) => void
  error: string | undefined
  /** True to show the file browser at first. */
  openedFirst?: boolean
}): ReactNode {
  const [browsing, setBrowsing] = useState(openedFirst)
  const first = fullPath(start ?? '', useHome())
  const problem = useId()
  const field = useRef<HTMLInputElement>(null)
  return (
    <div className={styles['path']}>
      <Group gap="xs" align="flex-end" wrap="nowrap">
        <TextInput
          ref={field}
          className={styles['grow']}
          label={label}
          {...(description !== undefined && { description })}
          placeholder={placeholder}
          spellCheck={false}
          autoComplete="off"
          maxLength={4096}
          value={value}
          data-autofocus={(wanted === 'script' && !browsing) || undefined}
          error={error !== undefined}
          {...(error !== undefined && { 'aria-describedby': problem })}
          classNames={{ input: styles['mono'] ?? '' }}
          onChange={(event) => onChange(event.currentTarget.value)}
        />
        <Button
          variant="default"
          className={styles['browse']}
          leftSection={
            browsing ? (
              <IconFolderOpen size={18} aria-hidden />
            ) : (
              <IconFolderSearch size={18} aria-hidden />
            )
          }
          aria-expanded={browsing}
          aria-label={`${browsing ? 'Hide files' : 'Browse…'}: ${label}`}
          onClick={() => setBrowsing(!browsing)}
        >
          {browsing ? 'Hide files' : 'Browse…'}
        </Button>
      </Group>
      {error !== undefined && (
        <span className={styles['problem']} id={problem} role="alert">
          {error}
        </span>
      )}
      {browsing && (
        <FileBrowser
          wanted={wanted}
          start={first.startsWith('/') ? first : null}
          onPick={(path) => {
            onChange(path)
            setBrowsing(false)
            // The file browser, which had the focus, is closed.
            field.current?.focus()
          }}
        />
      )}
    </div>
  )
}
