import { Group, Text } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { FolderPage } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { SmallButton } from '../../shell/buttons.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { FOLDERS } from './folder-query.ts'

/** Offers to close a home that other users can enter. */
export function OpenHome({ folder }: { folder: FolderPage | undefined }): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const close = useMutation({
    mutationFn: () => api.request('POST', '/files/close-home'),
    onSuccess: () => queries.invalidateQueries({ queryKey: FOLDERS }),
    onError: (error) => showProblem('The permissions could not be changed', error),
  })
  if (folder?.isOpenHome !== true) return null
  return (
    <Group gap="sm" mb="sm">
      <Text fz="sm" c="var(--atelier-warn)" fw={600}>
        Other accounts of this server can read what you store here.
      </Text>
      <SmallButton disabled={close.isPending} onClick={() => close.mutate()}>
        Make private
      </SmallButton>
    </Group>
  )
}
