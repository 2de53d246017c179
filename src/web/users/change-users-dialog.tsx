import { Checkbox, List, Progress, ScrollArea, Text, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { useServices } from '../api/services.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { USERS_KEY, userPath } from './use-users.ts'

/** The changes that can be made to many users, and to which of them they apply. */
export const CHANGES = {
  Lock: {
    request: ['PUT', '/lock'],
    fits: ({ access, role }: UserJson) => role !== 'administrator' && access !== 'former',
    effect:
      'This ends their sign-ins, revokes their API tokens, pauses their schedules and closes their shared apps. Administrators are left out.',
  },
  Unlock: {
    request: ['DELETE', '/lock'],
    fits: ({ lock }: UserJson) => lock !== null,
    effect: 'They can sign in again. Their API tokens stay revoked, and their schedules paused.',
  },
  Erase: {
    request: ['DELETE', ''],
    fits: ({ access }: UserJson) => access !== 'admitted' && access !== 'unknown',
    effect:
      'This deletes their sessions, jobs and schedules for good. Usage and the audit log keep a pseudonym. Home directories stay. Locks end too, so disable the accounts first. Users with access are left out.',
  },
} as const

/** Shows the users whom a change applies to, and makes it one user at a time. It closes unless it has problems to show. */
export function ChangeUsersDialog({
  change,
  users,
  onClose,
  onDone = onClose,
}: {
  change: keyof typeof CHANGES
  users: readonly UserJson[]
  onClose: () => void
  onDone?: () => void
}): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const { request, fits, effect } = CHANGES[change]
  // The names stay as they were shown, also if the list behind the dialog changes.
  const [names, setNames] = useState(() => users.filter(fits).map(({ name }) => name))
  const [lock, setLock] = useState({ reason: '', stopWork: false })
  const [count, setCount] = useState(0)
  const run = useMutation({
    async mutationFn() {
      const body = change === 'Lock' ? { ...lock, reason: lock.reason.trim() || null } : undefined
      const failed = new Map<string, string>()
      for (const [index, name] of names.entries()) {
        setCount(index)
        await api
          .request(request[0], userPath(name) + request[1], { body })
          .catch((error: Error) => failed.set(name, error.message))
      }
      if (failed.size === 0) return
      setNames([...failed.keys()])
      throw new Error([...new Set(failed.values())].join(' '))
    },
    onSuccess: onDone,
    onSettled: () => void queries.invalidateQueries({ queryKey: [USERS_KEY] }),
  })
  return (
    <QuestionDialog
      title={`${change} ${names.length === 1 ? names[0] : `${names.length} users`}?`}
      button={change}
      dangerous={change !== 'Unlock'}
      problem="The change failed for the users above"
      pending={run.isPending}
      error={run.error}
      opened
      onConfirm={run.mutate}
      onClose={() => run.isPending || onClose()}
    >
      <Text>{effect}</Text>
      <ScrollArea.Autosize mah={160} viewportProps={{ tabIndex: 0 }} type="auto">
        <List size="sm" aria-label="Users">
          {names.map((name) => (
            <List.Item key={name}>{name}</List.Item>
          ))}
        </List>
      </ScrollArea.Autosize>
      {change === 'Lock' && (
        <>
          <TextInput
            label="Reason"
            description="Optional. Only administrators see it."
            maxLength={500}
            onChange={({ currentTarget }) => setLock({ ...lock, reason: currentTarget.value })}
          />
          <Checkbox
            label="Also stop their sessions and jobs"
            description="Unsaved work may be lost."
            onChange={({ currentTarget }) => setLock({ ...lock, stopWork: currentTarget.checked })}
          />
        </>
      )}
      {run.isPending && <Progress aria-label="Progress" value={(100 * count) / names.length} />}
    </QuestionDialog>
  )
}
