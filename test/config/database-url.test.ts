import pg from 'pg'
import t from 'tap'
import { parseDatabaseUrl } from '../../src/config/database-url.ts'

/** Returns where `pg` would connect for each server of a URL. */
function targetsOf(url: string) {
  return parseDatabaseUrl(url)?.hosts.map((each) => {
    const { host, port } = new pg.Client(each.url)
    return `${host} ${port}`
  })
}

t.test('splits hosts and ports as libpq does', async (t) => {
  for (const [rest, targets] of [
    ['a:1,b:2/d', ['a 1', 'b 2']],
    ['a,b:2/d', ['a 5432', 'b 2']],
    ['[::1]:1,[2001:db8::2]/d', ['::1 1', '2001:db8::2 5432']],
    ['%2Frun%2Fpg:1,b/d', ['/run/pg 1', 'b 5432']],
    ['/d?host=a,::1&port=1,2', ['a 1', '::1 2']],
    ['x:7/d?host=a%2Cb', ['a 7', 'b 7']],
    ['a:1,b:2/d?port=3', ['a 3', 'b 3']],
    ['a,b?target_session_attrs=primary', ['a 5432', 'b 5432']],
    ['a:1/d?target_session_attrs=prefer-standby', ['a 1']],
  ] as const) {
    t.strictSame(targetsOf(`postgres://u:p@${rest}`), targets, rest)
  }
})

t.test('each server gets the account and the parameters, and a name without them', async (t) => {
  const url = 'postgresql://u:a,b:%23@c@one,[::1]:2/d?sslmode=no-verify&connect_timeout=7'
  const { hosts = [], connectSeconds } = parseDatabaseUrl(url) ?? {}
  t.strictSame(
    hosts.map(({ name }) => name),
    ['one:5432', '[::1]:2'],
  )
  t.equal(connectSeconds, 7)
  for (const each of hosts) {
    const { user, password, database, ssl } = new pg.Client(each.url)
    t.strictSame(
      [user, password, database, ssl],
      ['u', 'a,b:#@c', 'd', { rejectUnauthorized: false }],
    )
  }
})

t.test('refuses lists that do not fit, and the wish for a standby', async (t) => {
  for (const rest of [
    'a,b,c/d?port=1,2',
    'a/d?port=1,2',
    'a:1,b:x/d',
    'a,b:65536/d',
    'a,::1/d',
    'a,b/d?connect_timeout=soon',
    'a,b/d?target_session_attrs=standby',
  ]) {
    t.equal(parseDatabaseUrl(`postgres://u:p@${rest}`), undefined, rest)
  }
})
