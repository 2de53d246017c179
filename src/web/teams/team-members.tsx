import {
  Button,
  CloseButton,
  Group,
  NativeSelect,
  Paper,
  Stack,
  Text,
  TextInput,
} from '@mantine/core'
import type { UseMutationResult } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { TeamJson } from '../../api/teams/team-json.ts'
import { TEAM_ROLES } from '../../teams/team.ts'
import { withSeen } from '../../system/seen-query.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { UnchangedEntries } from './unchanged-entries.tsx'
import { UserName } from '../users/user-name.tsx'

/** A request below /teams. */
export interface TeamChange {
  readonly method: 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** A team folder with its members, and the actions that the user's role allows. */
export function TeamMembers(props: {
  team: TeamJson
  user: string | undefined
  mayManage: boolean
  change: UseMutationResult<unknown, Error, TeamChange>
}): ReactNode {
  const { team, user, mayManage, change } = props
  const [added, setAdded] = useState({ name: '', role: 'editor' })
  /** The member whose removal waits for a confirmation. */
  const [removing, setRemoving] = useState<string>()
  const path = `/${team.name}`
  const about = (member: string) =>
    withSeen(`${path}/members/${encodeURIComponent(member.trim())}`, {
      was: team.members.find(({ name }) => name === member)?.role,
    })
  const give = (member: string, role: string, onSuccess = () => {}) =>
    change.mutate({ method: 'PUT', path: about(member), body: { role } }, { onSuccess })
  const isBusy = change.isPending && `${change.variables.path}/`.startsWith(`${path}/`)
  const action = (label: string, request: TeamChange) => (
    <SmallButton onClick={() => change.mutate(request)}>{label}</SmallButton>
  )
  const copy = () => change.mutate({ method: 'POST', path: `${path}/repair`, body: { copy: true } })
  return (
    <Paper component="section" aria-label={team.name} withBorder p="sm">
      <Stack gap="xs" style={{ overflowWrap: 'anywhere' }}>
        <Text fw={600}>{team.path}</Text>
        {team.members.map(({ name, role, isAbsent }) => (
          <Group key={name} gap="xs" wrap="nowrap">
            <Text flex={1}>
              {isAbsent ? `${name} (gone, has no access)` : <UserName name={name} />}
            </Text>
            <NativeSelect
              aria-label={`Role of ${name}`}
              data={TEAM_ROLES}
              value={role}
              disabled={!mayManage}
              onChange={(event) => give(name, event.currentTarget.value)}
            />
            <CloseButton
              aria-label={name === user ? 'Leave the team' : `Remove ${name}`}
              style={{ visibility: mayManage || name === user ? 'visible' : 'hidden' }}
              onClick={() => setRemoving(name)}
            />
          </Group>
        ))}
        {removing !== undefined && (
          <ConfirmRemoval
            key={removing}
            team={team.name}
            member={removing === user ? undefined : removing}
            onConfirm={() => change.mutate({ method: 'DELETE', path: about(removing) })}
            onClose={() => setRemoving(undefined)}
          />
        )}
        {mayManage && (
          <Group
            component="form"
            gap="xs"
            onSubmit={(event) => {
              event.preventDefault()
              give(added.name, added.role, () => setAdded({ ...added, name: '' }))
            }}
          >
            <TextInput
              aria-label="New member"
              placeholder="User, or @group"
              flex="1 1 8rem"
              value={added.name}
              autoCapitalize="none"
              required
              onChange={(event) => setAdded({ ...added, name: event.currentTarget.value })}
            />
            <NativeSelect
              aria-label="Role of the new member"
              data={TEAM_ROLES}
              value={added.role}
              onChange={(event) => setAdded({ ...added, role: event.currentTarget.value })}
            />
            <Button type="submit">Add</Button>
          </Group>
        )}
        <Text size="sm" role="status" c={team.state === 'failed' ? 'var(--atelier-bad)' : 'dimmed'}>
          {isBusy ? 'Updating the permissions…' : (team.note ?? 'The permissions are applied.')}
        </Text>
        <UnchangedEntries unchanged={team.unchanged} onCopy={mayManage ? copy : undefined} />
        <Group gap="xs">
          {(mayManage || team.role === 'editor') &&
            action('Repair permissions', { method: 'POST', path: `${path}/repair` })}
          {mayManage && action('Delete empty folder', { method: 'DELETE', path })}
        </Group>
      </Stack>
    </Paper>
  )
}

/** Asks within the open dialog before a member is removed. Without `member`, the user leaves the team. */
function ConfirmRemoval(props: {
  team: string
  member: string | undefined
  onConfirm: () => void
  onClose: () => void
}): ReactNode {
  const { team, member, onConfirm, onClose } = props
  const question =
    member === undefined
      ? `Leave ${team}? Only an owner or an administrator can add you again.`
      : `Remove ${member} from ${team}?`
  return (
    <Group role="group" aria-label={question} gap="xs">
      <Text flex="1 1 12rem">{question}</Text>
      <SmallButton autoFocus onClick={onClose}>
        Cancel
      </SmallButton>
      <Button
        size="compact-md"
        fz="sm"
        color="red.9"
        onClick={() => {
          onConfirm()
          onClose()
        }}
      >
        {member === undefined ? 'Leave' : 'Remove'}
      </Button>
    </Group>
  )
}
