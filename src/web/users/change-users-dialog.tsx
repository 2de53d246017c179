import { Button, Checkbox, List, Modal, Progress, ScrollArea, Text, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { withSeen } from '../../system/seen-query.ts'
import { useServices } from '../api/services.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { USERS_KEY, userPath } from './use-users.ts'

/** The changes that can be made to many users. */
export const CHANGES = {
  Lock: {
    request: ['PUT', '/lock'],
    rule: 'lock',
    effect:
      'This ends their sign-ins, revokes their API tokens, pauses their schedules, cancels their jobs that wait and closes their shared apps.',
  },
  Unlock: {
    request: ['DELETE', '/lock'],
    rule: 'unlock',
    effect: 'They can sign in again. Their API tokens stay revoked, and their schedules paused.',
  },
  Erase: {
    request: ['DELETE', ''],
    rule: 'erase',
    effect:
      'This deletes their sessions, jobs and schedules for good. Usage and the audit log keep a pseudonym. Home directories stay. Locks end too, so disable the accounts first.',
  },
} as const

/** Shows the users whom a change applies to, and makes it one user at a time. It closes unless it has problems or warnings to show. */
export function ChangeUsersDialog({
  change,
  users,
  skipped = 0,
  onClose,
  onDone = onClose,
}: {
  change: keyof typeof CHANGES
  users: readonly UserJson[]
  /** How many selected users the change leaves out. */
  skipped?: number
  onClose: () => void
  onDone?: () => void
}): ReactNode {
  const { api } = useServices()
  const queries = useQueryClient()
  const { request, effect } = CHANGES[change]
  // The names stay as they were shown, also if the list behind the dialog changes.
  const [names, setNames] = useState(() => users.map(({ name }) => name))
  const [versions] = useState(
    () => new Map(users.map(({ name, accessVersion }) => [name, accessVersion])),
  )
  const [lock, setLock] = useState({ reason: '', stopWork: false })
  const [count, setCount] = useState(0)
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const run = useMutation({
    async mutationFn() {
      const body = change === 'Lock' ? { ...lock, reason: lock.reason.trim() || null } : undefined
      const failed = new Map<string, string>()
      const said = [...warnings]
      for (const [index, name] of names.entries()) {
        setCount(index)
        const path = withSeen(userPath(name) + request[1], { accessVersion: versions.get(name) })
        await api
          .request<{ warnings?: string[] }>(request[0], path, { body })
          .then((answer) => said.push(...(answer.warnings ?? [])))
          .catch((error: Error) => failed.set(name, error.message))
      }
      setWarnings(said)
      if (failed.size === 0) return said
      setNames([...failed.keys()])
      throw new Error([...new Set(failed.values())].join(' '))
    },
    onSuccess: (said) => (said.length === 0 ? leave(onDone) : undefined),
  })
  // Only at the end, because the page of an erased user would close this dialog.
  function leave(then: () => void): void {
    void queries.invalidateQueries({ queryKey: [USERS_KEY] })
    then()
  }
  const warningList = warnings.length > 0 && (
    <List size="sm" aria-label="Warnings" spacing="xs" style={{ overflowWrap: 'anywhere' }}>
      {warnings.map((warning) => (
        <List.Item key={warning}>{warning}</List.Item>
      ))}
    </List>
  )
  if (run.isSuccess && warningList) {
    return (
      <Modal opened title="Done, with warnings" onClose={() => leave(onDone)}>
        {warningList}
        <Button mt="md" data-autofocus onClick={() => leave(onDone)}>
          OK
        </Button>
      </Modal>
    )
  }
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
      onClose={() => run.isPending || leave(onClose)}
    >
      <Text>{effect}</Text>
      {skipped > 0 && (
        <Text>
          Left out: {skipped} of the selected users, who are administrators or to whom this does not
          apply.
        </Text>
      )}
      <ScrollArea.Autosize mah={160} viewportProps={{ tabIndex: 0 }} type="auto">
        <List size="sm" aria-label="Users">
          {names.map((name) => (
            <List.Item key={name}>
              {name}{' '}
              <Text span c="dimmed" inherit>
                {users.find((each) => each.name === name)?.realName}
              </Text>
            </List.Item>
          ))}
        </List>
      </ScrollArea.Autosize>
      {change === 'Lock' && (
        <>
          <TextInput
            label="Reason"
            description="Optional. Administrators and roles such as a helpdesk see it."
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
      {warningList}
      {run.isPending && <Progress aria-label="Progress" value={(100 * count) / names.length} />}
    </QuestionDialog>
  )
}
