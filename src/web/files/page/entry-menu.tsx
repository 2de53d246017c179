import { Menu } from '@mantine/core'
import {
  IconCopy,
  IconDots,
  IconDownload,
  IconFolderShare,
  IconHistory,
  IconPencil,
  IconPlayerPlay,
  IconShare2,
  IconTrash,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { FileEntry } from '../../../files/protocol.ts'
import { type BuiltInIde, IDE_TITLES } from '../../../config/ide-names.ts'
import { IdeIcon } from '../../ides/ide-icon.tsx'
import { kindOfFile } from '../../../jobs/requests/file-kinds.ts'
import { publishAddress } from '../../publications/addresses.ts'
import { IconButton } from '../../shell/buttons.tsx'
import { downloadAddress, isTextPath, versionsAddress } from './addresses.ts'

export function EntryMenu({
  entry,
  isActive,
  isWritable,
  ides,
  onOpen,
  onRun,
  onRename,
  onRelocate,
  onRemove,
}: {
  entry: FileEntry
  isActive: boolean
  /** True if the user may change the entry's folder. */
  isWritable: boolean
  /** The IDEs that can open a folder. */
  ides: readonly BuiltInIde[]
  onOpen: (ide: BuiltInIde) => void
  onRun: () => void
  onRename: () => void
  onRelocate: (operation: 'move' | 'copy') => void
  onRemove: () => void
}): ReactNode {
  const { name, path, kind } = entry
  const isFolder = kind === 'directory'
  const canRun = isTextPath(path) && (isFolder || (kind === 'file' && kindOfFile(name) !== null))
  return (
    <Menu position="bottom-end" width={230}>
      <Menu.Target>
        <IconButton aria-label={`Actions for ${name}`} title="Actions" tabIndex={isActive ? 0 : -1}>
          <IconDots size={18} />
        </IconButton>
      </Menu.Target>
      <Menu.Dropdown>
        {isFolder &&
          isTextPath(path) &&
          ides.map((ide) => (
            <Menu.Item
              key={ide}
              leftSection={<IdeIcon ide={ide} size={16} />}
              onClick={() => onOpen(ide)}
            >
              Open in {IDE_TITLES[ide]}
            </Menu.Item>
          ))}
        {canRun && (
          <Menu.Item leftSection={<IconPlayerPlay size={16} />} onClick={onRun}>
            {isFolder ? 'Run a job here…' : 'Run as a job…'}
          </Menu.Item>
        )}
        {kind !== 'other' && isTextPath(path) && (
          <Menu.Item
            component={Link}
            href={publishAddress({ path })}
            leftSection={<IconShare2 size={16} />}
          >
            Publish…
          </Menu.Item>
        )}
        {kind !== 'other' && (
          <Menu.Item
            component="a"
            href={downloadAddress(path, kind)}
            download
            leftSection={<IconDownload size={16} />}
          >
            {isFolder ? 'Download as ZIP' : 'Download'}
          </Menu.Item>
        )}
        {kind === 'file' && (
          <Menu.Item
            component={Link}
            href={versionsAddress(path)}
            leftSection={<IconHistory size={16} />}
          >
            Versions
          </Menu.Item>
        )}
        {isWritable && (
          <>
            <Menu.Item leftSection={<IconPencil size={16} />} onClick={onRename}>
              Rename…
            </Menu.Item>
            <Menu.Item
              leftSection={<IconFolderShare size={16} />}
              onClick={() => onRelocate('move')}
            >
              Move…
            </Menu.Item>
          </>
        )}
        <Menu.Item leftSection={<IconCopy size={16} />} onClick={() => onRelocate('copy')}>
          Copy…
        </Menu.Item>
        {isWritable && (
          <Menu.Item leftSection={<IconTrash size={16} />} onClick={onRemove}>
            Remove
          </Menu.Item>
        )}
      </Menu.Dropdown>
    </Menu>
  )
}
