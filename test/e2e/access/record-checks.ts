import type { Test } from 'tap'
import { until } from '../../fixtures/until.ts'
import { SECRET } from './clients.ts'
import type { Scene } from './scene.ts'

/** Checks what commands show and record, for root with `--user` and for the holder of a role. */
export async function checkCommands(
  t: Test,
  scene: Scene,
  value: (name: string) => Promise<string>,
) {
  const { owner, admin, holders, command } = scene
  const { name } = owner.account
  const get = async <T>(path: string) => (await admin.api.request<T>('GET', `/api/v1${path}`)).body
  const actorOf = (action: string, id: string) =>
    until(async () => {
      const path = `/audit?action=${action}&search=${id}`
      return (await get<{ items: { actor: string }[] }>(path)).items[0]?.actor
    })
  const signedIn = async () => (await get<{ signedInAt: string }>(`/users/${name}`)).signedInAt

  const [job, ended, before] = [
    await value('newJob'),
    await value('newEndedSession'),
    await signedIn(),
  ]
  t.match(
    await command(['job', 'stop', job, '--user', name, '--reason', 'Too large', '--json']),
    'Stopped by an administrator. Reason: “Too large”',
  )
  t.equal(await actorOf('job.stopped', job), ':root')
  t.match(await command(['session', 'remove', ended, '--user', name]), /removed/)
  t.equal(await actorOf('session.removed', ended), ':root')
  const ofRoot = await get<{ items: unknown[] }>(`/audit?user=root&search=${ended}`)
  t.ok(ofRoot.items.length > 0, 'a filter for root finds these entries')
  t.equal(await signedIn(), before, "root's commands are no sign-ins of the user")

  type User = { name: string; access: string; groups: string[]; counts: Record<string, number> }
  const summary = (user?: User) => [
    user?.access,
    user?.groups,
    user?.counts['tokens'],
    user?.counts['schedules'],
  ]
  const details = await get<User & { tokens: unknown[]; schedules: unknown[] }>(`/users/${name}`)
  const page = await get<{ items: User[] }>(
    `/users?after=${name.slice(0, -1)}&group=${details.groups[0]}`,
  )
  t.strictSame(
    summary(page.items.find((user) => user.name === name)),
    ['admitted', details.groups, details.tokens.length, details.schedules.length],
    'the list agrees with the details of a user',
  )

  const [failed, session] = [await value('failedSession'), await value('newSession')]
  const token = await holders.helpdesk.tokenWithout('-')
  t.match(await command(['user', 'show', name], token), new RegExp(`Failed session +${failed}`))
  t.match(await command(['user', 'log', name, failed], token), `${SECRET} is broken`)
  t.match(await command(['session', 'stop', session, '--of-user', name], token), /Stopping/)
  t.equal(await actorOf('session.stopped', session), holders.helpdesk.account.name)
}
