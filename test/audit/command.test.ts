import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { AuditEntry } from '../../src/audit/audit-entry.ts'
import { run } from '../cli/fixtures/run.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { auditNode, CLUSTER_KEY, entriesOf, tamper } from './fixtures.ts'

const HOSTILE = '=cmd|"x"\r\n\u001b[2J\u009b\u202e\u{e0041}'
const db = await sharedDatabase(t)

t.test('atelier audit', async (t) => {
  const directory = await dataDirectory(t)
  const { host = '', port, user = '', password = '', database = '' } = db.config
  const query = new URLSearchParams({ host, port: String(port), user, password: String(password) })
  const settings = [
    `data.directory="${directory}"`,
    `database.url="postgres://localhost/${database}?${query.toString()}"`,
  ]
  const audit = (...args: string[]) =>
    run('audit', ...args, ...settings.flatMap((setting) => ['--set', setting]))
  const numbers = async (...args: string[]) => {
    const { items } = JSON.parse((await audit('list', '--json', ...args)).stdout) as {
      items: AuditEntry[]
    }
    return items.map(({ number }) => number)
  }
  let day = 0
  const node = await auditNode(t, db, { now: () => new Date(2026, 0, day, 12) })
  for (const event of [
    { action: 'sign-in.accepted', user: 'ann', address: '192.0.2.7' },
    { action: 'sign-in.refused', user: HOSTILE, details: { reason: HOSTILE } },
    { action: 'admin.request', user: 'bob', actor: 'ann', details: { text: '100% Sure' } },
  ] as const) {
    day += 1
    node.audit.record(event)
  }
  await node.audit.run()

  await t.test('list filters entries', async (t) => {
    for (const [args, wanted] of [
      ['--limit 2', [2, 3]],
      ['--user ann', [1, 3]],
      ['--action sign-in', [1, 2]],
      ['--action sign-in.refused', [2]],
      ['--search 0.2.7', [1]],
      ['--search sURE', [3]],
      ['--search %', [3]],
      ['--from 2026-01-02 --to 2026-01-03T12:00', [2]],
      ['--to 1m', [1, 2, 3]],
    ] as const) {
      t.strictSame(await numbers(...args.split(' ')), wanted, args)
    }
    t.match(await audit('list', '--action', 'login'), { code: 2, stderr: /Use one of sign-in,/ })
    t.match(await audit('list', '--from', 'monday'), { code: 2, stderr: /Use a form like/ })
  })

  await t.test('text of users stays text in every output', async (t) => {
    const [table, json, lines, csv] = [
      await audit('list'),
      await audit('list', '--json'),
      await audit('export'),
      await audit('export', '--format', 'csv'),
    ].map(({ stdout }) =>
      stdout
        .replace(/^\ufeff/, '')
        .trimEnd()
        .split(/\r?\n/),
    )
    t.strictSame(
      [table, json, lines, csv].map((each) => each?.length),
      [4, 1, 3, 4],
    )
    t.notMatch([table, json, lines, csv].join(), /[\p{Cc}\p{Cf}]/u)
    t.strictSame(
      lines?.map((line): unknown => JSON.parse(line)),
      await entriesOf(db),
    )
    t.match(
      csv?.[2],
      String.raw`sign-in.refused,"'=cmd|""x""\u000d\u000a\u001b[2J\u009b\u202e\udb40\udc41",`,
    )
  })

  await t.test('an export is recorded', async (t) => {
    await node.audit.run()
    t.strictSame(await numbers('--search', 'audit export'), [4, 5])
  })

  await t.test('verify prints an anchor, or the faults with exit code 1', async (t) => {
    t.match(await audit('verify'), {
      code: 1,
      stderr: /Cannot read the cluster key in .*cluster\.key/,
    })
    writeFileSync(join(directory, 'cluster.key'), CLUSTER_KEY.toString('base64'), { mode: 0o600 })
    const sound = await audit('verify')
    t.match(sound, { code: 0, stdout: /^Entries 1 to 5 are complete and unchanged/ })
    await tamper(
      db,
      `update atelier.audit_log set actor = 'eve' where number = 3; delete from atelier.audit_log where number = 5`,
    )
    t.strictSame(await audit('verify', '--anchor', /Anchor: (\S+)/.exec(sound.stdout)?.[1] ?? ''), {
      code: 1,
      stdout: 'Entry 3: changed or inserted: no node wrote this content.\nEntry 5: removed.\n',
      stderr: '',
    })
    t.equal((await audit('verify', '--after', '3')).code, 0)
  })
})
