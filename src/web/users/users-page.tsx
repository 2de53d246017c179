import { Anchor, Checkbox, Group, TextInput } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { useRef, useState, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { UserJson } from '../../api/users/user-json.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { columnHeads } from '../list/column-head.tsx'
import { FirstRows } from '../list/first-rows.tsx'
import { ListLoading } from '../list/list-loading.tsx'
import tools from '../list/list-tools.module.css'
import { SearchField } from '../list/search-field.tsx'
import { SortSelect } from '../list/sort-select.tsx'
import { useAddressFilter } from '../list/use-address-filter.ts'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'
import { Cell, FigureCell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { LoadProblem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { ValueSelect } from '../shell/value-select.tsx'
import { EmptyNote, Hint } from '../shell/texts.ts'
import { AccessSign } from './access-sign.tsx'
import { LockAccount } from './lock-account.tsx'
import { SelectionTools } from './selection-tools.tsx'
import { userAddress, useUsers } from './use-users.ts'
import {
  ACCESS_CHOICES,
  ACTIVITY_CHOICES,
  listedUsers,
  type ListFile,
  parseUserFilter,
  shownUsers,
  type UserFilter,
  userQuery,
} from './user-filter.ts'
import { CardTable } from '../shell/card-table.tsx'
import { useMay } from '../admin/use-may.ts'
import { RowCheckbox } from '../list/row-checkbox.tsx'
import { useSelection } from '../list/use-selection.ts'

const ADDRESS = { path: '/admin/users', parse: parseUserFilter, write: userQuery }
const COUNTS = [
  { by: 'sessions', title: 'Sessions' },
  { by: 'jobs', title: 'Jobs' },
  { by: 'tokens', title: 'Tokens' },
  { by: 'schedules', title: 'Schedules' },
] as const
const COLUMNS = [
  { by: 'name', title: 'User' },
  { by: 'state', title: 'Access' },
  { by: 'uid', title: 'Uid' },
  { by: 'signedIn', title: 'Signed in' },
  { by: 'active', title: 'Last activity' },
  ...COUNTS,
] as const
const SELECTS = [
  { key: 'access', label: 'Access', choices: ACCESS_CHOICES },
  { key: 'activity', label: 'Activity', choices: ACTIVITY_CHOICES },
] as const

export function UsersPage(): ReactNode {
  return (
    <AdministratorsOnly right="view">
      <AllUsers />
    </AdministratorsOnly>
  )
}

function AllUsers(): ReactNode {
  const heading = usePageHeading('Users')
  const search = useRef<HTMLInputElement>(null)
  const [filter, change] = useAddressFilter(ADDRESS)
  const [wanted] = useDebouncedValue(filter.text.trim(), 200)
  const typedGroup = filter.group.trim().replace(/^@(?=.)/, '')
  const [group] = useDebouncedValue(typedGroup, 400)
  const { data, error, refetch, hasNextPage, isPlaceholderData } = useUsers(wanted, group)
  const [file, setFile] = useState<ListFile>()
  const now = useNow(30_000)
  const all = data?.pages.flatMap(({ items }) => items)
  const listed = all && file && listedUsers(all, file)
  const users = all && shownUsers(listed?.users ?? all, filter, now)
  // The request for a group follows the typing with a delay.
  const isOfGroup = data?.pages.every((page) => (page.group ?? '') === typedGroup)
  const isExact = isOfGroup && wanted === filter.text.trim() && !hasNextPage && !isPlaceholderData
  const selection = useSelection((users ?? []).map((user) => ({ ...user, id: user.name })))
  const { size } = selection.ids
  const order = { sort: filter.sort, onSort: (sort: UserFilter['sort']) => change({ sort }) }
  useShortcuts({ '/': () => search.current?.focus() })
  return (
    <>
      <AdminHead title="Users" heading={heading} />
      <search className={tools['filters']} data-fields="many" aria-label="Filter the users">
        <SearchField
          label="Search the users"
          placeholder="Name or mail address"
          value={filter.text}
          onChange={(text) => change({ text })}
          search={search}
        />
        <TextInput
          aria-label="Group"
          placeholder="Group"
          maxLength={300}
          value={filter.group}
          onChange={({ currentTarget }) => change({ group: currentTarget.value })}
        />
        {SELECTS.map(({ key, label, choices }) => (
          <ValueSelect
            key={key}
            aria-label={label}
            miw={160}
            data={choices}
            value={filter[key]}
            onChange={(value) => change({ [key]: value })}
          />
        ))}
        <SortSelect columns={COLUMNS} {...order} />
      </search>
      <SelectionTools
        selected={isExact ? selection.selected : []}
        file={file}
        listed={listed}
        onList={setFile}
        onChanged={selection.clear}
      >
        <Checkbox
          label={size > 0 ? `${size} selected` : `Select all ${users?.length ?? 0}`}
          checked={size > 0}
          indeterminate={size > 0 && size !== users?.length}
          disabled={!isExact || !users?.length}
          onChange={size > 0 ? selection.clear : selection.all}
        />
      </SelectionTools>
      {hasNextPage && error === null && (
        <Hint mb="xs" role="status">
          More users are loading, so the list is not complete yet.
        </Hint>
      )}
      <LoadProblem title="The users could not be loaded" error={error} onRetry={refetch} />
      {users === undefined && error === null && <ListLoading what="users" />}
      {users?.length === 0 && !hasNextPage && (
        <EmptyNote>
          No user matches.{typedGroup !== '' && ' A group needs its exact name.'}
        </EmptyNote>
      )}
      {users !== undefined && users.length > 0 && (
        <FirstRows items={users} first={50} noun="users">
          {(shown) => (
            <UserTable
              users={shown}
              selected={selection.ids}
              onSelect={selection.toggle}
              now={now}
              {...order}
            />
          )}
        </FirstRows>
      )}
      <LockAccount />
    </>
  )
}

function UserTable({
  users,
  selected,
  onSelect,
  now,
  sort,
  onSort,
}: {
  users: readonly UserJson[]
  selected: ReadonlySet<string>
  onSelect: (name: string, range: boolean) => void
  now: number
  sort: UserFilter['sort']
  onSort: (sort: UserFilter['sort']) => void
}): ReactNode {
  const may = useMay()
  const ago = (time: string | null) => (time ? <Ago time={time} now={now} /> : <Unknown />)
  return (
    <CardTable label="Users" columns={columnHeads(COLUMNS, sort, onSort)}>
      {users.map((user) => (
        <tr role="row" key={user.name} className={card['row']} aria-label={user.name}>
          <td role="cell" className={card['wide']}>
            <Group gap="xs" wrap="nowrap">
              {may('lock') && (
                <RowCheckbox
                  id={user.name}
                  label={user.name}
                  selected={selected.has(user.name)}
                  onSelect={onSelect}
                />
              )}
              <div style={{ overflowWrap: 'anywhere' }}>
                <Anchor component={Link} href={userAddress(user.name)} fw={600}>
                  {user.name}
                </Anchor>{' '}
                <bdi>{user.realName}</bdi>
                {user.email && <Hint>{user.email}</Hint>}
                <Hint lineClamp={2}>
                  {user.groups?.filter((group) => group !== user.name).join(', ')}
                </Hint>
              </div>
            </Group>
          </td>
          <Cell label="Access">
            <AccessSign user={user} />
            <Hint>
              {user.isAdministrator && user.role === null
                ? 'administrator'
                : user.roles?.join(', ')}
            </Hint>
          </Cell>
          <FigureCell label="Uid">{user.uid ?? <Unknown />}</FigureCell>
          <Cell label="Signed in">{ago(user.signedInAt)}</Cell>
          <Cell label="Last activity">{ago(user.lastActiveAt)}</Cell>
          {COUNTS.map(({ by, title }) => (
            <FigureCell key={by} label={title}>
              {user.counts[by]}
            </FigureCell>
          ))}
        </tr>
      ))}
    </CardTable>
  )
}
