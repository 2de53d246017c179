import { statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'

t.test('backup and restore', async (t) => {
  const settings = [`ides.directory="${await placePlainIde(await dataDirectory(t))}"`]
  const atelier = await startTestAtelier(t, [...settings, 'ides.install=false'])
  const cli = new TestCli({ directory: atelier.directory })
  const user = await signIn(atelier.signInLink)
  const none = await cli.run('session', 'list')
  t.match(none, { code: 0, stdout: /You have no sessions/, stderr: '' })
  const { id } = await user.start('jupyterlab', 'Active', { name: 'my thesis' })
  const backups = await dataDirectory(t)
  const file = join(backups, 'while-running.gz')
  let saved = 0

  await t.test('creates a backup while Atelier runs, readable only by its owner', async (t) => {
    const report = await cli.json<{ file: string; rows: number; bytes: number }>('backup', file)
    const { mode, size } = statSync(file)
    t.match(report, { file, bytes: size })
    t.ok(report.rows >= 2, 'it contains the session and the cluster')
    saved = report.rows
    t.equal(mode & 0o777, 0o600)
    t.match(await cli.run('backup', file), { code: 1, stderr: /already exists\. Name a new file/ })
    t.match(await cli.run('restore', file, '--replace'), {
      code: 1,
      stderr: /already runs on this/,
    })
  })

  await t.test('Atelier shuts down cleanly while event streams are open', async (t) => {
    await user.request('DELETE', `/api/v1/sessions/${id}`)
    await user.untilState(id, 'Stopped')
    t.equal((await user.request('DELETE', `/api/v1/sessions/${id}`)).status, 204)
    const stream = await user.fetch('/api/v1/events')
    t.equal(stream.status, 200)
    const ended = stream.text().catch(() => undefined)
    t.equal(await atelier.stop(), 0)
    await ended
  })

  await t.test('restores the backup, but replaces data only with --replace', async (t) => {
    t.match(await cli.run('session', 'list'), { code: 1, stderr: /Atelier is not running on/ })
    t.match(await cli.run('restore', file), {
      code: 1,
      stderr: /is already in use\. .* add --replace/,
    })
    const { rows } = await cli.json<{ rows: number }>('restore', file, '--replace')
    t.equal(rows, saved)
  })

  await t.test('another server can restore the backup, including the cluster key', async (t) => {
    // Backs up the restored data, because the session was removed before the restore.
    const report = await cli.json<{ file: string }>('backup', backups)
    const directory = join(await dataDirectory(t), 'second')
    const second = new TestCli({ directory })
    t.match(await second.run('backup', backups), { code: 1, stderr: /There is nothing to back up/ })
    t.equal((await second.run('restore', report.file)).code, 0)
    const key = (where: string) => readFile(join(where, 'cluster.key'), 'utf8')
    t.equal(await key(directory), await key(atelier.directory))
    t.equal(statSync(join(directory, 'cluster.key')).mode & 0o777, 0o600)
    const copy = await startTestAtelier(t, [], { directory })
    t.match(await (await signIn(copy.signInLink)).session(id), { name: 'my thesis' })
  })
})
