import { ActionIcon, TextInput } from '@mantine/core'
import { IconPencil } from '@tabler/icons-react'
import { useRef, useState, type KeyboardEvent, type ReactNode } from 'react'
import { useRenameSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { ideTitle, labelOf } from '../ides/ide-title.ts'
import styles from '../list/rows.module.css'
import { RowName } from '../shell/texts.ts'
import { nameProblem } from './name-problem.ts'

/** The name of a session. The pencil turns it into a field: Enter or leaving the field saves, Escape cancels. */
export function SessionName({ session }: { session: SessionView }): ReactNode {
  const [draft, setDraft] = useState<string | null>(null)
  const pencil = useRef<HTMLButtonElement>(null)
  const rename = useRenameSession()
  const label = labelOf(session)

  const finish = (name: string | null): void => {
    if (name !== null && nameProblem(name) !== null) return
    setDraft(null)
    if (name !== null && name.trim() !== (session.name ?? '')) {
      rename.mutate({ session, name: name.trim() })
    }
  }
  const onKeyDown = (event: KeyboardEvent<HTMLInputElement>): void => {
    if (event.key !== 'Enter' && event.key !== 'Escape') return
    const name = event.key === 'Enter' ? event.currentTarget.value : null
    finish(name)
    if (name !== null && nameProblem(name) !== null) return
    // The field disappears with the focus in it, so the pencil gets the focus.
    setTimeout(() => pencil.current?.focus())
  }

  if (draft !== null) {
    return (
      <TextInput
        aria-label={`New name of ${label}`}
        placeholder={ideTitle(session)}
        size="xs"
        autoFocus
        value={draft}
        error={nameProblem(draft)}
        onChange={(event) => setDraft(event.currentTarget.value)}
        onFocus={(event) => event.currentTarget.select()}
        onKeyDown={onKeyDown}
        onBlur={(event) => draft !== null && finish(event.currentTarget.value)}
      />
    )
  }
  const shown = rename.isPending ? rename.variables.name || ideTitle(session) : label
  return (
    <div className={styles['name']}>
      <RowName lineClamp={2} title={shown}>
        {shown}
      </RowName>
      <ActionIcon
        ref={pencil}
        variant="subtle"
        color="gray"
        c="dimmed"
        size="sm"
        aria-label={`Rename ${label}`}
        title="Rename"
        onClick={() => setDraft(session.name ?? '')}
      >
        <IconPencil size={15} />
      </ActionIcon>
    </div>
  )
}
