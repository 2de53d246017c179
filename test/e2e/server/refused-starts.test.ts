import { spawnSync } from 'node:child_process'
import t from 'tap'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'

t.test('a second start on a data directory that is in use is refused', async (t) => {
  const { atelier } = await sharedAtelier()
  const second = spawnSync(
    process.execPath,
    ['dist/src/main.js', 'start', '--set', `data.directory="${atelier.directory}"`],
    { encoding: 'utf8' },
  )
  t.equal(second.status, 1)
  t.match(second.stderr, /already runs on this data directory \(process \d+\)/)
  t.equal((await fetch(`${atelier.address}/health`)).status, 200, 'the first server still responds')
})

t.test('an invalid configuration is refused, and the error lists every mistake', async (t) => {
  const settings = ['server.port=99999', 'server.prot=1', 'log.level=loud', 'data.directory=x']
  const args = settings.flatMap((setting) => ['--set', setting])
  const { status, stderr } = spawnSync(process.execPath, ['dist/src/main.js', 'start', ...args], {
    encoding: 'utf8',
  })
  t.equal(status, 1)
  for (const key of ['server.port', 'server.prot', 'log.level', 'data.directory'])
    t.match(stderr, key)
})
