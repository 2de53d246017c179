import { Button, Menu } from '@mantine/core'
import {
  IconBook,
  IconChevronDown,
  IconDashboard,
  IconDevices,
  IconFileText,
  IconHelp,
  IconHistory,
  IconKey,
  IconKeyboard,
  IconLogout,
  IconServer2,
  IconSettings,
  IconUser,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import { useAdminPages } from '../admin/use-may.ts'
import type { Me } from '../api/session-view.ts'
import { useSignOut } from '../api/use-sign-out.ts'
import { useSite } from '../site/use-site.ts'
import styles from './shell.module.css'

/** The user menu, with the pages that are not on the home page and the sign-out. */
export function UserMenu({
  me,
  onShortcuts,
}: {
  me: Me
  onShortcuts: (() => void) | undefined
}): ReactNode {
  const signOut = useSignOut()
  const { helpUrl, hasTerms } = useSite()
  const [firstPage] = useAdminPages()
  const [path] = useLocation()
  return (
    <Menu position="bottom-end" width={220}>
      <Menu.Target>
        <Button
          variant="subtle"
          color="gray"
          c="var(--mantine-color-text)"
          leftSection={<IconUser size={18} />}
          rightSection={<IconChevronDown size={16} />}
          px="xs"
          className={styles['user']}
          aria-label={`${me.user}: menu`}
        >
          {me.user}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Label>
          {me.user}, {me.onlyReads ? 'reader' : me.roles?.join(', ') || me.role}
        </Menu.Label>
        {!me.onlyReads && (
          <>
            <Menu.Item component={Link} href="/settings" leftSection={<IconSettings size={16} />}>
              Settings
            </Menu.Item>
            <Menu.Item component={Link} href="/tokens" leftSection={<IconKey size={16} />}>
              API tokens
            </Menu.Item>
            <Menu.Item component={Link} href="/history" leftSection={<IconHistory size={16} />}>
              History
            </Menu.Item>
          </>
        )}
        {firstPage !== undefined && (
          <Menu.Item component={Link} href={firstPage.to} leftSection={<IconDashboard size={16} />}>
            {firstPage.title}
          </Menu.Item>
        )}
        {me.role === 'administrator' && (
          <Menu.Item component={Link} href="/cluster" leftSection={<IconServer2 size={16} />}>
            Cluster
          </Menu.Item>
        )}
        {onShortcuts && (
          <Menu.Item leftSection={<IconKeyboard size={16} />} onClick={onShortcuts}>
            Keyboard shortcuts
          </Menu.Item>
        )}
        <Menu.Item
          component="a"
          href={manualPage(path)}
          target="_blank"
          leftSection={<IconBook size={16} />}
        >
          Manual
        </Menu.Item>
        {helpUrl !== null && (
          <Menu.Item
            component="a"
            href={helpUrl}
            target="_blank"
            leftSection={<IconHelp size={16} />}
          >
            Help
          </Menu.Item>
        )}
        {hasTerms && (
          <Menu.Item component={Link} href="/terms" leftSection={<IconFileText size={16} />}>
            Terms of use
          </Menu.Item>
        )}
        <Menu.Divider />
        <Menu.Item
          leftSection={<IconLogout size={16} />}
          onClick={() => signOut.mutate({ everywhere: false })}
        >
          Sign out
        </Menu.Item>
        <Menu.Item
          leftSection={<IconDevices size={16} />}
          onClick={() => signOut.mutate({ everywhere: true })}
        >
          Sign out everywhere
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  )
}

/** The part of the manual about each page, by the beginning of the page's path. The first match counts. */
const PARTS: readonly (readonly [path: RegExp, address: string])[] = [
  [/^\/jobs/, '/manual/users/jobs.html'],
  [/^\/schedules/, '/manual/users/jobs.html#schedules'],
  [/^\/files/, '/manual/users/files.html'],
  [/^\/publications/, '/manual/users/publishing.html'],
  [/^\/admin\/publications/, '/manual/administrators/publications.html'],
  [/^\/tokens/, '/manual/users/api.html'],
  [/^\/client|\/ssh$/, '/manual/users/ssh.html'],
  [/^\/hub\//, '/manual/users/notebooks.html#links-that-open-a-repository'],
  [/^\/admin\/usage/, '/manual/administrators/dashboard.html#usage'],
  [/^\/admin\/notices/, '/manual/administrators/dashboard.html#notices'],
  [/^\/admin\/user/, '/manual/administrators/users.html#when-people-leave'],
  [/^\/admin\/audit/, '/manual/administrators/audit.html'],
  [/^\/admin/, '/manual/administrators/dashboard.html'],
  [/^\/cluster/, '/manual/administrators/nodes.html'],
  [/^\/$|^\/sessions\//, '/manual/users/sessions.html'],
]

/** Returns the address of the part of the manual that explains the page at this path. */
function manualPage(path: string): string {
  return PARTS.find(([pattern]) => pattern.test(path))?.[1] ?? '/manual/'
}
