import { Button, FileButton, Group, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { LIST_BYTES } from '../../auth/users/name-list.ts'
import { useMay } from '../admin/use-may.ts'
import { CHANGES, ChangeUsersDialog } from './change-users-dialog.tsx'
import { skipReason } from '../../auth/users/selection-rules.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import type { listedUsers, ListFile } from './user-filter.ts'

/** Narrows the users to those in a file, and changes the `selected` ones. `children` has the checkbox for all. */
export function SelectionTools({
  selected,
  file,
  listed,
  onList,
  onChanged,
  children,
}: {
  selected: readonly UserJson[]
  file: ListFile | undefined
  listed: ReturnType<typeof listedUsers> | undefined
  onList: (list: ListFile | undefined) => void
  onChanged: () => void
  children: ReactNode
}): ReactNode {
  const [asking, setAsking] = useState<keyof typeof CHANGES>()
  const close = () => setAsking(undefined)
  const fitting = (change: keyof typeof CHANGES) =>
    selected.filter((user) => skipReason(CHANGES[change].rule, user) === undefined)
  const may = useMay()
  const read = async (chosen: File) => {
    const bytes = new Uint8Array(await chosen.slice(0, LIST_BYTES + 1).arrayBuffer())
    onList({ name: chosen.name, bytes })
  }
  return (
    <Group gap="xs" mb="sm">
      {may('lock') && children}
      {file === undefined ? (
        <FileButton onChange={(chosen) => void (chosen && read(chosen))}>
          {(props) => (
            <Button variant="default" size="xs" {...props}>
              Filter by a file…
            </Button>
          )}
        </FileButton>
      ) : (
        <Button variant="default" size="xs" onClick={() => onList(undefined)}>
          Remove the file
        </Button>
      )}
      {(Object.keys(CHANGES) as (keyof typeof CHANGES)[]).map((change) => {
        if (!may(change === 'Erase' ? undefined : 'lock')) return null
        const count = fitting(change).length
        return (
          <Button
            key={change}
            variant="default"
            size="xs"
            disabled={count === 0}
            onClick={() => setAsking(change)}
          >
            {count === 0 ? change : `${change} ${count}`}…
          </Button>
        )
      })}
      <Text size="sm" role="status" style={{ overflowWrap: 'anywhere' }}>
        {listed?.note}
      </Text>
      {file && listed?.columns && (
        <ValueSelect
          aria-label="Column with the users"
          value=""
          data={[
            { value: '', label: 'Choose a column' },
            ...listed.columns
              .slice(0, 100)
              .map((cell, index) => ({ value: String(index + 1), label: `${index + 1}: ${cell}` })),
          ]}
          onChange={(column) => onList({ ...file, column })}
        />
      )}
      {asking && (
        <ChangeUsersDialog
          change={asking}
          users={fitting(asking)}
          skipped={selected.length - fitting(asking).length}
          onClose={close}
          onDone={() => {
            close()
            onChanged()
          }}
        />
      )}
    </Group>
  )
}
