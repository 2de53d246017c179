import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { spaceWarning } from '../../files/disks/disk-warnings.ts'
import type { FolderPage } from '../../files/protocol.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'

/** The free space of a folder that is on another disk than the home directory. */
export function FolderDisk({ folder }: { folder: FolderPage | undefined }): ReactNode {
  if (folder?.disk === undefined) return null
  const isScarce = folder.writable && spaceWarning(folder.disk, 'this folder') !== null
  return (
    <Text fz="sm" mb="sm" {...(isScarce && { c: 'var(--atelier-warn)', fw: 600 })}>
      This folder: {formatBytes(folder.disk.free)} free on its disk
      {isScarce && '. Saving can fail.'}
    </Text>
  )
}
