import { Anchor, Button, Group, Paper, Skeleton, Text, Title } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { Link, useLocation, useSearchParams } from 'wouter'
import type { UserDetailsJson } from '../../api/users/user-json.ts'
import { displayName } from '../../auth/users/operator.ts'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useDashboard } from '../admin/use-dashboard.ts'
import { useMay } from '../admin/use-may.ts'
import { useMe } from '../api/queries.ts'
import { formatExactly } from '../format/format-moment.ts'
import { GpuSection } from '../gpus/gpu-section.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { AccessSign } from './access-sign.tsx'
import { ChangeUsersDialog } from './change-users-dialog.tsx'
import { limitFacts } from './limit-words.ts'
import { LockDialog } from './lock-dialog.tsx'
import { ReassignDialog } from './reassign-dialog.tsx'
import { useChangeUser, userPath, useUser } from './use-users.ts'
import { UserBelongings } from './user-belongings.tsx'
import styles from './users.module.css'

/** The page where administrators see one user, lock the user, or reassign the name. */
export function UserPage(): ReactNode {
  const name = useSearchParams()[0].get('name') ?? ''
  return (
    <AdministratorsOnly right="view">
      <OneUser key={name} name={name} />
    </AdministratorsOnly>
  )
}

function OneUser({ name }: { name: string }): ReactNode {
  const heading = usePageHeading(name)
  const may = useMay()
  const { data: user, error, refetch } = useUser(name)
  return (
    <>
      <Anchor component={Link} href="/admin/users" size="sm">
        All users
      </Anchor>
      <Group justify="space-between" mt="xs" mb="md">
        <Title order={1} size="h2" ref={heading} tabIndex={-1} className={styles['text'] ?? ''}>
          {name}
        </Title>
        {user !== undefined && may('lock') && <Actions user={user} />}
      </Group>
      <LoadProblem title="The user could not be loaded" error={error} onRetry={refetch} />
      {user === undefined && error === null && <Skeleton height={160} radius="md" aria-hidden />}
      {user !== undefined && (
        <>
          <Facts user={user} />
          {may() && <GpusOf name={name} />}
          <UserBelongings user={user} />
        </>
      )}
    </>
  )
}

function GpusOf({ name }: { name: string }): ReactNode {
  const { gpus = [] } = useDashboard().data ?? {}
  return <GpuSection gpus={gpus.filter(({ holder }) => holder?.user === name)} />
}

function Actions({ user }: { user: UserDetailsJson }): ReactNode {
  const [asking, setAsking] = useState<'lock' | 'reassign' | 'erase' | null>(null)
  const unlock = useChangeUser(user.name)
  const may = useMay()
  const isSelf = useMe().data?.user === user.name
  const [, navigate] = useLocation()
  const isLocked = user.lock !== null
  const close = () => setAsking(null)
  const onUnlock = () =>
    unlock.mutate(
      { method: 'DELETE', path: '/lock', accessVersion: user.accessVersion },
      { onError: (error) => showProblem(`${user.name} could not be unlocked`, error) },
    )
  if (isSelf) return null
  return (
    <Group gap="xs">
      {isLocked && may('stop') && user.counts.sessions + user.counts.jobs > 0 && (
        <Button variant="default" onClick={() => setAsking('lock')}>
          Stop sessions and jobs…
        </Button>
      )}
      {may() && (
        <Button variant="default" onClick={() => setAsking('reassign')}>
          {user.access === 'former' ? 'Reassign data…' : 'Reassign user name…'}
        </Button>
      )}
      {may() && (
        <Button variant="default" component="a" href={`/api/v1${userPath(user.name)}/export`}>
          Export
        </Button>
      )}
      {may() && user.access !== 'admitted' && user.access !== 'unknown' && (
        <Button variant="default" onClick={() => setAsking('erase')}>
          Erase…
        </Button>
      )}
      {asking === 'erase' && (
        <ChangeUsersDialog
          change="Erase"
          users={[user]}
          onClose={close}
          onDone={() => navigate('/admin/users')}
        />
      )}
      {/* One button for both, so that it keeps the focus. */}
      {user.access !== 'former' && (
        <Button
          {...(!isLocked && { color: 'red.9' })}
          loading={unlock.isPending}
          onClick={isLocked ? onUnlock : () => setAsking('lock')}
        >
          {isLocked ? 'Unlock' : 'Lock…'}
        </Button>
      )}
      <LockDialog user={user} opened={asking === 'lock'} onClose={close} />
      <ReassignDialog user={user} opened={asking === 'reassign'} onClose={close} />
    </Group>
  )
}

function Facts({ user }: { user: UserDetailsJson }): ReactNode {
  const { lock, signedInAt, confirmedAt, accessEndsAt } = user
  const facts = {
    'Real name': user.realName,
    'Mail address': user.email,
    'The user reads': user.access === 'former' ? null : user.refusal,
    Warning: user.warning,
    Locked: lock && `${formatExactly(lock.at)} by ${displayName(lock.by)}`,
    Reason: lock?.reason,
    Roles: user.roles?.join(', '),
    Groups: user.groups?.join(', '),
    ...limitFacts(user.limits),
    Uid: user.uid?.toString(),
    'Last sign-in': signedInAt && `${formatExactly(signedInAt)} (${user.signedInBy ?? ''})`,
    'Identity provider': user.issuer,
    Subject: user.subject,
    'Signs in as': user.alias,
    'Groups from the provider': user.providerGroups.join(', '),
    'Last confirmed': confirmedAt && formatExactly(confirmedAt),
    'Access ends': user.access === 'admitted' && accessEndsAt && formatExactly(accessEndsAt),
  }
  return (
    <Paper withBorder radius="lg" p="md" component="dl" className={styles['facts'] ?? ''}>
      <Text component="dt">Access</Text>
      <dd>
        <AccessSign user={user} />
      </dd>
      {Object.entries(facts).flatMap(([label, value]) =>
        value
          ? [
              <Text component="dt" key={label}>
                {label}
              </Text>,
              <dd key={`${label} value`}>{value}</dd>,
            ]
          : [],
      )}
    </Paper>
  )
}
