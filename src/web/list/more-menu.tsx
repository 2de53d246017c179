import { Menu, type MenuProps } from '@mantine/core'
import { IconDots } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { IconButton } from '../shell/buttons.tsx'

export function MoreMenu({ name, children, ...menu }: MenuProps & { name: string }): ReactNode {
  return (
    <Menu position="bottom-end" {...menu}>
      <Menu.Target>
        <IconButton aria-label={`More actions for ${name}`} title="More actions">
          <IconDots size={18} />
        </IconButton>
      </Menu.Target>
      <Menu.Dropdown>{children}</Menu.Dropdown>
    </Menu>
  )
}
