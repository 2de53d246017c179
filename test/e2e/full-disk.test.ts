import { execFileSync, spawnSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../fixtures/atelier.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'
import { until } from '../fixtures/until.ts'

t.test('a full disk is reported, and sessions start again when there is space', async (t) => {
  const directory = await dataDirectory(t)
  const disk = join(directory, 'jobs')
  await mkdir(disk)
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m,mode=755', 'atelier-test', disk])
  t.teardown(() => execFileSync('umount', ['-l', disk]))
  const ides = await placePlainIde(await dataDirectory(t))
  const atelier = await startTestAtelier(t, [
    `data.directory="${directory}"`,
    `ides.directory="${ides}"`,
    'ides.install=false',
  ])
  const user = await signIn(atelier.signInLink)
  const filler = join(disk, 'filler')
  spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=4k'])
  t.ok(statSync(filler).size > 500_000)

  await until(async () => (await user.fetch('/ready')).status === 503)
  t.match(await user.request('POST', '/api/v1/sessions', { ide: 'jupyterlab' }), {
    status: 503,
    body: { error: { code: 'NO_NODE', message: `The disk is full at ${disk}` } },
  })
  await rm(filler)
  await until(async () => (await user.fetch('/ready')).ok)
  const { id } = await user.start('jupyterlab')
  await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
  await user.untilState(id, 'Stopped')
})
