import { Button, Modal, Stack, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type FormEvent, type ReactNode } from 'react'
import type { NamedPath } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { offerToFollow } from '../../schedules/follow-moves.tsx'
import { DialogButtons } from '../../shell/buttons.tsx'
import { Problem } from '../../shell/load-problem.tsx'
import { forgetError, problemText } from '../../shell/problems-by-field.ts'
import { FOLDERS } from './folder-query.ts'

/** What gets a name: an existing file or folder, or a new folder. */
export type Naming =
  | { readonly kind: 'rename'; readonly entry: NamedPath }
  | { readonly kind: 'folder'; readonly folder: string }

/** Asks for the name of a new folder, or the new name of a file or folder. */
export function NameDialog({
  naming,
  onClose,
}: {
  /** Null while the dialog is closed. */
  naming: Naming | null
  onClose: () => void
}): ReactNode {
  return (
    <Modal
      opened={naming !== null}
      onClose={onClose}
      title={naming?.kind === 'folder' ? 'New folder' : 'Rename'}
      centered
    >
      {naming !== null && <NameForm naming={naming} onClose={onClose} />}
    </Modal>
  )
}

function NameForm({ naming, onClose }: { naming: Naming; onClose: () => void }): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const [name, setName] = useState(naming.kind === 'rename' ? naming.entry.name : '')
  const save = useMutation({
    async mutationFn() {
      if (naming.kind === 'folder') {
        await api.request('POST', '/files/folders', { body: { folder: naming.folder, name } })
        return
      }
      const body = { path: naming.entry.path, name }
      const renamed = await api.request<NamedPath>('POST', '/files/rename', { body })
      void offerToFollow(api, [{ from: body.path, to: renamed.path }])
    },
    onSuccess: async () => {
      onClose()
      await queries.invalidateQueries({ queryKey: FOLDERS })
    },
  })
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    if (name !== '' && !save.isPending) save.mutate()
  }
  return (
    <form onSubmit={submit} onChange={forgetError(save)}>
      <Stack>
        <TextInput
          label="Name"
          value={name}
          maxLength={255}
          spellCheck={false}
          autoComplete="off"
          data-autofocus
          onFocus={({ currentTarget }) => {
            // The extension usually stays.
            const end = currentTarget.value.lastIndexOf('.')
            currentTarget.setSelectionRange(0, end > 0 ? end : currentTarget.value.length)
          }}
          onChange={(event) => setName(event.currentTarget.value)}
        />
        {save.error !== null && <Problem>{problemText(save.error)}</Problem>}
        <DialogButtons onCancel={onClose}>
          <Button type="submit" disabled={name === ''} loading={save.isPending}>
            {naming.kind === 'folder' ? 'Create folder' : 'Rename'}
          </Button>
        </DialogButtons>
      </Stack>
    </form>
  )
}
