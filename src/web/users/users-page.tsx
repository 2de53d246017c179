import { Anchor, Button, Group, Text } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { useRef, useState, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { UserJson } from '../../api/users/user-json.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import admin from '../admin/admin.module.css'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { ListLoading } from '../list/list-loading.tsx'
import { SearchField } from '../list/search-field.tsx'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'
import { Cell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { LoadProblem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { AccessSign } from './access-sign.tsx'
import { userAddress, useUsers } from './use-users.ts'

const COUNTS = { sessions: 'Sessions', jobs: 'Jobs', tokens: 'Tokens', schedules: 'Schedules' }
const COLUMNS = ['User', 'Access', 'Uid', 'Signed in', ...Object.values(COUNTS)]

/** The page where administrators see all users. */
export function UsersPage(): ReactNode {
  return (
    <AdministratorsOnly>
      <AllUsers />
    </AdministratorsOnly>
  )
}

function AllUsers(): ReactNode {
  const heading = usePageHeading('Users')
  const search = useRef<HTMLInputElement>(null)
  const [text, setText] = useState('')
  const [wanted] = useDebouncedValue(text.trim(), 200)
  const { data, error, refetch, hasNextPage, fetchNextPage, isFetchingNextPage } = useUsers(wanted)
  const users = data?.pages.flatMap(({ items }) => items)
  useShortcuts({ '/': () => search.current?.focus() })
  return (
    <>
      <AdminHead title="Users" heading={heading} />
      <Group mb="md">
        <SearchField
          label="Search the users"
          placeholder="Name or subject"
          value={text}
          onChange={setText}
          search={search}
        />
      </Group>
      {error !== null && (
        <LoadProblem title="The users could not be loaded" error={error} onRetry={refetch} />
      )}
      {users === undefined && error === null && <ListLoading what="users" />}
      {users?.length === 0 && (
        <Text c="dimmed" className={admin['empty'] ?? ''}>
          No user matches.
        </Text>
      )}
      {users !== undefined && users.length > 0 && <UserTable users={users} />}
      {hasNextPage && (
        <Button
          mt="md"
          variant="default"
          loading={isFetchingNextPage}
          onClick={() => void fetchNextPage()}
        >
          Show more
        </Button>
      )}
    </>
  )
}

function UserTable({ users }: { users: readonly UserJson[] }): ReactNode {
  const now = useNow(30_000)
  return (
    <table role="table" className={card['table']} aria-label="Users">
      <thead role="rowgroup" className={card['head']}>
        <tr role="row">
          {COLUMNS.map((column) => (
            <th role="columnheader" scope="col" key={column}>
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody role="rowgroup">
        {users.map((user) => (
          <tr role="row" key={user.name} className={card['row']} aria-label={user.name}>
            <td role="cell" className={card['wide']}>
              <Anchor component={Link} href={userAddress(user.name)} fw={600}>
                {user.name}
              </Anchor>
            </td>
            <Cell label="Access">
              <AccessSign user={user} />
            </Cell>
            <Cell label="Uid" className={admin['number']}>
              {user.uid ?? <Unknown />}
            </Cell>
            <Cell label="Signed in">
              {user.signedInAt === null ? <Unknown /> : <Ago time={user.signedInAt} now={now} />}
            </Cell>
            {Object.entries(COUNTS).map(([key, label]) => (
              <Cell key={key} label={label} className={admin['number']}>
                {user.counts[key as keyof typeof COUNTS]}
              </Cell>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  )
}
