import { Button, Modal } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import { useChange } from '../../api/use-read.ts'
import { showProblem } from '../../shell/show-problem.ts'
import { ConfirmDeletion } from '../page/confirm-deletion.tsx'
import { FOLDERS } from '../page/folder-query.ts'

/** Deletes the earlier versions of a file after a question, or of all files if `path` is missing. */
export function ClearButton({ path, name }: { path?: string; name: string }): ReactNode {
  const [isAsking, ask] = useDisclosure(false)
  const query = path === undefined ? '' : `?${new URLSearchParams({ path }).toString()}`
  const clear = useChange(FOLDERS, (api) => api.request('DELETE', `/files/history${query}`))
  const onError = (error: Error) => showProblem('The versions could not be deleted', error)
  return (
    <>
      <Button variant="default" onClick={ask.open}>
        Clear earlier versions…
      </Button>
      <Modal opened={isAsking} onClose={ask.close} title="Clear earlier versions" centered>
        <ConfirmDeletion
          names={[`the earlier versions of ${name}`]}
          isPending={clear.isPending}
          onConfirm={() => clear.mutate(undefined, { onError, onSettled: ask.close })}
          onCancel={ask.close}
        />
      </Modal>
    </>
  )
}
