import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { bytesOf, testFiles } from '../../api/files/fixtures.ts'
import { needs } from '../../fixtures/needs.ts'

t.test('unzip restores the names, modes and times of a download', needs('unzip'), async (t) => {
  const { home, open } = await testFiles(t)
  const folder = join(home, 'data')
  mkdirSync(join(folder, 'empty'), { recursive: true })
  writeFileSync(join(folder, 'ünï.txt'), 'text')
  writeFileSync(Buffer.concat([Buffer.from(`${folder}/odd`), Buffer.from([0xff])]), 'odd')
  writeFileSync(join(folder, 'run.sh'), 'true', { mode: 0o755 })
  utimesSync(join(folder, 'run.sh'), 1_000_000_000, 1_000_000_000)
  const { body } = await open('ada', { operation: 'archive', ask: { path: folder } })
  writeFileSync(join(home, 'data.zip'), await bytesOf(body))
  execFileSync('unzip', ['-q', 'data.zip', '-d', 'unpacked'], { cwd: home })
  t.equal(readdirSync(join(home, 'unpacked/data'), 'latin1').length, 4)
  t.match(statSync(join(home, 'unpacked/data/run.sh')), { mode: 0o100755, mtimeMs: 1e12 })
})
