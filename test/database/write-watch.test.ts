import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { WriteWatch } from '../../src/database/write-watch.ts'
import { connected, database } from '../fixtures/database.ts'
import { needs } from '../fixtures/needs.ts'
import { configure } from '../fixtures/postgres/replicated-database.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const server = await database(t)

async function watching(t: Test) {
  const db = await connected(t, server)
  const lines: unknown[] = []
  const note = (...line: unknown[]) => void lines.push(line)
  let now = 0
  const log = { ...silent, error: note, info: note }
  const watch = new WriteWatch({ database: db, log, now: () => now })
  const checkAfter = (seconds: number) => {
    now += seconds * 1000
    return watch.check()
  }
  await checkAfter(0)
  return { db, watch, lines, checkAfter }
}

t.test(
  'a read-only database is unusable from its first refusal until it accepts writes',
  async (t) => {
    const { db, watch, lines, checkAfter } = await watching(t)
    await configure(server, 'default_transaction_read_only', 'on')
    await t.rejects(db.query('delete from atelier.nodes'), { message: /database is read-only/ })
    for (const seconds of [0, 2]) await t.rejects(checkAfter(seconds))
    t.equal(watch.refusal, 'read-only')
    await configure(server, 'default_transaction_read_only', 'off')
    await checkAfter(2)
    t.equal(watch.refusal, undefined)
    t.match(
      lines,
      strictly([[{ server: server.connection.host }, /read-only/], [/accepts writes again/]]),
    )
  },
)

t.test('a full disk is noticed without a write of a user', needs('mounts'), async (t) => {
  const disk = join(dirname(server.connection.host), 'data/base/pgsql_tmp')
  mkdirSync(disk, { recursive: true })
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'atelier-test', disk])
  t.teardown(() => execFileSync('umount', ['-l', disk]))
  const { watch, checkAfter } = await watching(t)
  spawnSync('dd', ['if=/dev/zero', `of=${disk}/filler`, 'bs=4k'])
  await t.rejects(checkAfter(30), { code: 'DISK_FULL' })
  t.equal(watch.refusal, 'disk-full')
  rmSync(`${disk}/filler`)
  await t.resolves(checkAfter(2))
})
