import { Anchor, Button, Checkbox, Group, Modal, Stack, Text, TextInput } from '@mantine/core'
import { IconUsers } from '@tabler/icons-react'
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import { useMe } from '../api/queries.ts'
import { useChange } from '../api/use-read.ts'
import { folderAddress } from '../files/page/addresses.ts'
import { Problem } from '../shell/load-problem.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { type TeamChange, TeamMembers } from './team-members.tsx'
import { useTeams } from './use-teams.ts'

/** Links to the user's team folders, and the button that manages them. Shows nothing on servers without team folders. */
export function TeamsBar(): ReactNode {
  const { data } = useTeams()
  const [isOpen, setOpen] = useState(false)
  if (data === undefined || (!data.mayCreate && data.items.length === 0 && !isOpen)) return null
  return (
    <Group component="nav" aria-label="Team folders" gap="sm">
      {data.items.length > 0 && (
        <Text size="sm" c="dimmed">
          Your teams:
        </Text>
      )}
      {data.items.map(({ name, path }) => (
        <Anchor key={name} component={Link} href={folderAddress(path)} size="sm" py={2}>
          {name}
        </Anchor>
      ))}
      <SmallButton leftSection={<IconUsers size={16} />} onClick={() => setOpen(true)}>
        Team folders…
      </SmallButton>
      <Modal opened={isOpen} onClose={() => setOpen(false)} title="Team folders" size="lg">
        <Teams />
      </Modal>
    </Group>
  )
}

function Teams(): ReactNode {
  const me = useMe().data
  const [isAll, setAll] = useState(false)
  const [name, setName] = useState('')
  const { data, error } = useTeams(isAll)
  const change = useChange(['teams'], (api, { method, path, body }: TeamChange) =>
    api.request(method, `/teams${path}`, { ...(body && { body }) }),
  )
  const problem = change.error ?? error
  const isAdministrator = me?.role === 'administrator'
  return (
    <Stack aria-busy={change.isPending} onInput={forgetError(change)}>
      {problem !== null && (
        <Problem>{problemText(problem, { name: 'New team folder', member: 'New member' })}</Problem>
      )}
      {data?.mayCreate === true && (
        <Group
          component="form"
          align="flex-end"
          onSubmit={(event) => {
            event.preventDefault()
            const request = { method: 'POST', path: '', body: { name } } as const
            change.mutate(request, { onSuccess: () => setName('') })
          }}
        >
          <TextInput
            label="New team folder"
            description="Small letters, digits, - and _"
            flex="1 1 12rem"
            value={name}
            autoCapitalize="none"
            required
            data-autofocus
            onChange={(event) => setName(event.currentTarget.value)}
          />
          <Button type="submit" loading={change.isPending && change.variables.path === ''}>
            Create
          </Button>
        </Group>
      )}
      {isAdministrator && (
        <Checkbox label="Show all teams" checked={isAll} onChange={() => setAll(!isAll)} />
      )}
      {data?.items.length === 0 && <Text c="dimmed">You are in no team.</Text>}
      {data?.items.map((team) => (
        <TeamMembers
          key={team.name}
          team={team}
          user={me?.user}
          mayManage={isAdministrator || team.role === 'owner'}
          change={change}
        />
      ))}
    </Stack>
  )
}
