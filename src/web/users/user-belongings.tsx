import { Anchor, Paper, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { UserDetailsJson } from '../../api/users/user-json.ts'
import { StopWorkButton } from '../admin/stop-work-button.tsx'
import { useMay } from '../admin/use-may.ts'
import { whatRuns } from '../admin/work-words.ts'
import { formatDay, formatExactly } from '../format/format-moment.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { Hint, SectionTitle } from '../shell/texts.ts'
import { FailedLogButton } from './failed-log.tsx'
import { useChangeUser, USERS_KEY } from './use-users.ts'
import styles from './users.module.css'

type Token = UserDetailsJson['tokens'][number]

interface Item {
  readonly id: string
  readonly title: ReactNode
  readonly note: string
  readonly action?: ReactNode
}

/** The sessions, jobs, tokens and schedules of a user. Administrators can stop work and revoke tokens here. */
export function UserBelongings({ user }: { user: UserDetailsJson }): ReactNode {
  const [revoking, setRevoking] = useState<Token | null>(null)
  const [opened, setOpened] = useState(false)
  const may = useMay()
  const revoke = useChangeUser(user.name)
  const ask = (token: Token) => {
    setRevoking(token)
    setOpened(true)
  }
  const close = () => setOpened(false)
  return (
    <div className={styles['lists']}>
      <List
        title="Sessions"
        items={user.sessions.map(({ id, name, ide, state, run }) => ({
          id,
          title: name ?? id,
          note: `${whatRuns({ what: ide })}, ${state}, id ${id}`,
          action: may('stop') && (
            <StopWorkButton
              listKey={[USERS_KEY]}
              work={{ kind: 'session', id, name, run, user: user.name, what: ide }}
            />
          ),
        }))}
      />
      <List
        title="Failed sessions"
        items={user.failedSessions.map(({ id, name, ide, reason, at }) => ({
          id,
          title: name ?? id,
          note: `${whatRuns({ what: ide })}, ${formatExactly(at)}. ${reason ?? ''}`,
          action: may('logs') && <FailedLogButton user={user.name} id={id} name={name ?? id} />,
        }))}
      />
      <List
        title="Jobs"
        items={user.jobs.map(({ id, name, state }) => ({
          id,
          // The page of a job shows its output, which no role can read.
          title: may() ? (
            <Anchor component={Link} href={`/jobs/${id}`} inherit>
              {name}
            </Anchor>
          ) : (
            name
          ),
          note: `${state}, id ${id}`,
          action: may('stop') && (
            <StopWorkButton
              listKey={[USERS_KEY]}
              work={{ kind: 'job', id, name, user: user.name, what: id }}
            />
          ),
        }))}
      />
      <List
        title="API tokens"
        items={user.tokens.map((token) => ({
          id: token.id,
          title: token.name,
          note: tokenNote(token),
          action: may('lock') && (
            <TinyButton aria-label={`Revoke ${token.name}`} onClick={() => ask(token)}>
              Revoke
            </TinyButton>
          ),
        }))}
      />
      <List
        title="Schedules"
        items={user.schedules.map(({ id, name, cron, enabled }) => ({
          id,
          title: name,
          note: `${cron || 'After another schedule'}${enabled ? '' : ', paused'}`,
        }))}
      />
      <QuestionDialog
        title={`Revoke ${revoking?.name ?? ''}?`}
        button="Revoke"
        dangerous
        problem="The token could not be revoked"
        pending={revoke.isPending}
        error={revoke.error}
        opened={opened}
        onConfirm={() =>
          revoke.mutate(
            { method: 'DELETE', path: `/tokens/${revoking?.id ?? ''}` },
            { onSuccess: close },
          )
        }
        onClose={close}
        onGone={revoke.reset}
      >
        <Text>Programs that use this token of {user.name} lose access immediately.</Text>
      </QuestionDialog>
    </div>
  )
}

function List({ title, items }: { title: string; items: readonly Item[] }): ReactNode {
  return (
    <Paper withBorder radius="lg" p="md" component="section" aria-label={title}>
      <SectionTitle mb="xs">{title}</SectionTitle>
      {items.length === 0 && <Text c="dimmed">None.</Text>}
      <ul className={styles['list']}>
        {items.map(({ id, title: name, note, action }) => (
          <li key={id}>
            <div className={styles['text']}>
              <Text fw={600}>{name}</Text>
              <Hint>{note}</Hint>
            </div>
            {action}
          </li>
        ))}
      </ul>
    </Paper>
  )
}

function tokenNote({ scopes, expiresAt, lastUsedAt }: Token): string {
  const end = expiresAt === null ? 'Never expires' : `Valid until ${formatDay(expiresAt)}`
  const use = lastUsedAt === null ? 'never used' : `last used ${formatDay(lastUsedAt)}`
  return `${end}, ${use}. Scopes: ${scopes.join(', ')}`
}
