import t from 'tap'
import { AppSharing, sharedAppsOf, withShared } from '../../src/sessions/web-apps/app-sharing.ts'
import type { SharedApp } from '../../src/sessions/session.ts'

type Users = SharedApp['users']

const app = (port: number, users: Users, epoch = 2): SharedApp => ({ port, epoch, users })
const sessionWith = (...sharedApps: SharedApp[]) => ({ id: 'abc', epoch: 2, sharedApps })
const allowing = (allowed: AppSharing['allowed']) => new AppSharing({ allowed: () => allowed })

t.test('an app is open as far as both its owner and the administrator allow', async (t) => {
  const cases: [allowed: AppSharing['allowed'], users: Users, openTo: string[]][] = [
    ['nobody', ['bob'], []],
    ['nobody', null, []],
    ['users', ['bob'], ['bob']],
    ['users', null, []],
    ['everyone', ['bob'], ['bob']],
    ['everyone', null, ['bob', 'eve']],
  ]
  for (const [allowed, users, openTo] of cases) {
    const sharing = allowing(allowed)
    const session = sessionWith(app(8050, users))
    const visitors = ['bob', 'eve'].filter((user) => sharing.isOpenTo(session, 8050, user))
    t.strictSame(visitors, openTo, `${allowed}: ${JSON.stringify(users)}`)
    const share = () => sharing.requireAllowed(users)
    if (openTo.length > 0) t.doesNotThrow(share)
    else t.throws(share, { code: 'SHARING_NOT_ALLOWED' })
  }
})

t.test('owners learn whether they can name users instead', async (t) => {
  t.throws(() => allowing('users').requireAllowed(null), { message: /users whom you name/ })
  t.throws(() => allowing('nobody').requireAllowed(null), { message: /^(?!.*whom you name)/ })
})

t.test('sharing covers one port, and ends with a restart of the session', async (t) => {
  const session = sessionWith(app(8050, null), app(8051, null, 1))
  const open = [8050, 8051, 8052].filter((port) => {
    return allowing('everyone').isOpenTo(session, port, 'bob')
  })
  t.strictSame(open, [8050])
  t.strictSame(sharedAppsOf({ id: 'abc', epoch: 2 }), [])
})

t.test('a change of one app keeps the other shared apps', async (t) => {
  const [first, second] = [app(8050, ['bob']), app(8051, null)]
  const session = sessionWith(first, second, app(8052, null, 1))
  t.strictSame(withShared(session, 8050), [second])
  t.strictSame(withShared(session, 8050, null), [second, app(8050, null)])
  t.strictSame(withShared(session, 9000, ['eve']), [first, second, app(9000, ['eve'])])
})

t.test('closes only the open connections of users who have lost access', async (t) => {
  const sharing = allowing('users')
  const session = sessionWith(app(8050, ['bob', 'eve']))
  const ended: string[] = []
  const follow = (user: string, name = user, id = 'abc') =>
    sharing.follow({ ...session, id }, 8050, user, () => ended.push(name))
  const leaveEarly = follow('eve', 'closed before the others')
  leaveEarly()
  follow('bob')
  follow('eve')
  follow('eve', 'another session', 'other')
  follow('eve', 'closed after the others')()
  leaveEarly()
  sharing.check({ ...sessionWith(), id: 'without-viewers' })
  sharing.check(sessionWith(app(8050, ['bob'])))
  t.strictSame(ended, ['eve'])
})
