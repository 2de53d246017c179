import t from 'tap'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { auditNode, entriesOf, problemsOf } from './fixtures.ts'

const db = await sharedDatabase(t)
const { audit } = await auditNode(t, db)

/** Runs statements, and returns the action and these details of each entry that they cause. */
async function recorded(statements: readonly string[], ...details: readonly string[]) {
  const before = (await entriesOf(db)).length
  for (const sql of statements) await db.query(sql)
  await audit.run()
  return (await entriesOf(db))
    .slice(before)
    .map((entry) =>
      [entry.action, ...details.flatMap((name) => entry.details[name] ?? [])].join(' '),
    )
}

const session = (id: string, ...changes: readonly string[]) => [
  `insert into atelier.sessions (id, user_name, ide, node) values ('${id}', 'ann', 'vscode', 'n1')`,
  ...changes.map((set) => change('sessions', id, set)),
]
const job = (id: string, ...changes: readonly string[]) => [
  `insert into atelier.jobs (id, user_name, name, kind, node, args, environment)
   values ('${id}', 'ann', 'fit', 'shell', 'n1', '["hidden"]', '{"KEY": "hidden"}')`,
  ...changes.map((set) => change('jobs', id, set)),
]
const change = (table: string, id: string, set: string) =>
  set === 'delete'
    ? `delete from atelier.${table} where id = '${id}'`
    : `update atelier.${table} set ${set} where id = '${id}'`
const state = (name: string) => `state = '${name}'`
const AGAIN = `epoch = epoch + 1, state = 'Starting'`

t.test('each run of a session starts once and ends once', async (t) => {
  const cases = [
    [
      [state('Active'), state('Stopping'), state('Stopped'), state('Stopped'), 'delete'],
      ['ended 1 Stopped'],
    ],
    [
      [state('Failed'), AGAIN, 'delete'],
      ['ended 1 Failed', 'started 2', 'ended 2 Stopped'],
    ],
    [
      [state('Lost'), state('Lost'), state('Active'), state('Stopped')],
      ['lost 1', 'ended 1 Stopped'],
    ],
    [
      [state('Lost'), AGAIN],
      ['lost 1', 'ended 1 Lost', 'started 2'],
    ],
  ] as const
  for (const [index, [changes, entries]] of cases.entries()) {
    t.strictSame(
      await recorded(session(`s${index}`, ...changes), 'run', 'state'),
      ['started 1', ...entries].map((entry) => `session.${entry}`),
    )
  }
})

t.test('a change that is rolled back leaves no entry', async (t) => {
  t.strictSame(await recorded([`begin; ${session('undone').join()}; rollback`]), [])
})

t.test('each job is submitted, starts and ends once, without its secrets', async (t) => {
  const run = `state = 'Running', started_at = now()`
  const cases = [
    [
      [run, run, `${state('Failed')}, exit_code = 3`, state('Failed'), 'delete'],
      ['started', 'ended Failed 3'],
    ],
    [[state('Canceled')], ['ended Canceled']],
    [
      [run, state('Lost'), 'delete'],
      ['started', 'lost', 'ended Lost'],
    ],
  ] as const
  for (const [index, [changes, entries]] of cases.entries()) {
    t.strictSame(
      await recorded(job(`j${index}`, ...changes), 'state', 'exitCode'),
      ['submitted', ...entries].map((entry) => `job.${entry}`),
    )
  }
  t.strictSame(await entriesOf(db, { search: 'hidden' }), [])
})

t.test('sharing records each app whose audience changes', async (t) => {
  const shared = (...apps: (readonly [port: number, users: readonly string[] | null])[]) =>
    `shared_apps = '${JSON.stringify(apps.map(([port, users]) => ({ port, users, epoch: 1 })))}'`
  const changes = [
    shared([80, ['bob', 'cy']]),
    shared([80, ['bob', 'cy']], [81, null]),
    shared([81, null]),
    'shared_apps = null',
  ]
  t.strictSame(await recorded(session('shares', ...changes), 'port', 'with'), [
    'session.started',
    'app.shared 80 bob cy',
    'app.shared 81 everyone',
    'app.unshared 80',
    'app.unshared 81',
  ])
})

t.test(
  'tokens are created and revoked; the removal of an expired one is no revocation',
  async (t) => {
    const token = (id: string, expires: string) =>
      `insert into atelier.api_tokens (id, user_name, name, scopes, token_hash, expires_at)
     values ('${id}', 'ann', 'ci', '{read,jobs}', '${id}', ${expires})`
    const statements = [
      token('a', 'null'),
      token('b', `'2020-01-01Z'`),
      'delete from atelier.api_tokens',
    ]
    t.strictSame(await recorded(statements, 'id', 'scopes', 'expiresAt'), [
      'token.created a read jobs',
      'token.created b read jobs 2020-01-01T00:00:00Z',
      'token.revoked a',
    ])
  },
)

t.test('an entry has the origin of its own statement, and of no earlier one', async (t) => {
  const store = new PostgresSessionStore({ database: db })
  const origin = { actor: 'boss', address: '192.0.2.1', means: 'token', byToken: 't1' } as const
  const wanted = { ide: 'vscode', name: null, python: null, r: null, profile: null } as const
  await store.insert({ ...wanted, id: 'origins', user: 'ann', node: 'n1', origin })
  await db.query(change('sessions', 'origins', state('Failed')))
  await store.restart('origins', 1, 'n1', undefined, { ...origin, address: '192.0.2.2' })
  await store.update('origins', 2, { sharedApps: [{ port: 80, epoch: 2, users: null }] }, origin)
  const [waiting] = await db.query(
    `select details ->> 'address' as address from atelier.audit_inbox order by place`,
  )
  t.strictSame(
    waiting,
    { address: '192.0.2.1' },
    'a node of the previous release finds the address in the details',
  )
  await audit.run()
  const entries = await entriesOf(db, { search: 'origins' })
  t.strictSame(
    entries.map(({ action, actor, address, details }) =>
      [action, actor, address, details['means'], details['byToken'], details['address']]
        .join(' ')
        .trim(),
    ),
    [
      'session.started boss 192.0.2.1 token t1',
      'session.ended',
      'session.started boss 192.0.2.2 token t1',
      'app.shared boss 192.0.2.1 token t1',
    ],
  )
  t.strictSame(await problemsOf(db), [])
})
