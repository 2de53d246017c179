import { Button, FileButton, Group, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { LIST_BYTES } from '../../auth/users/name-list.ts'
import { useMay } from '../admin/use-may.ts'
import { CHANGES, ChangeUsersDialog } from './change-users-dialog.tsx'

export interface ListFile {
  readonly name: string
  readonly bytes: Uint8Array
}

/** Narrows the users to those in a file, and changes all users that the page shows. `note` describes the file. */
export function SelectionTools({
  users,
  note,
  onList,
}: {
  /** Empty while the list is not complete. */
  users: readonly UserJson[]
  note: string | undefined
  onList: (list: ListFile | undefined) => void
}): ReactNode {
  const [asking, setAsking] = useState<keyof typeof CHANGES>()
  const may = useMay()
  const read = async (file: File) => {
    const bytes = new Uint8Array(await file.slice(0, LIST_BYTES + 1).arrayBuffer())
    onList({ name: file.name, bytes })
  }
  return (
    <Group gap="xs" mb="sm">
      {note === undefined ? (
        <FileButton onChange={(file) => void (file && read(file))}>
          {(props) => (
            <Button variant="default" size="xs" {...props}>
              Select from a file…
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
        const count = users.filter(CHANGES[change].fits).length
        return (
          <Button
            key={change}
            variant="default"
            size="xs"
            disabled={count === 0}
            onClick={() => setAsking(change)}
          >
            {change} {count}…
          </Button>
        )
      })}
      <Text size="sm" role="status" style={{ overflowWrap: 'anywhere' }}>
        {note}
      </Text>
      {asking && (
        <ChangeUsersDialog change={asking} users={users} onClose={() => setAsking(undefined)} />
      )}
    </Group>
  )
}
