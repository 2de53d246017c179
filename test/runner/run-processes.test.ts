import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { PROJECT } from '../packages/tarball-contents.ts'

t.test('the end of a run ends a test that hangs, and does not count it', async (t) => {
  const script = `import { runTests } from ${JSON.stringify(join(PROJECT, 'test/runner/run-files.js'))}
    const hanging = [{ name: 'hangs', command: ['sleep', '1d'] }]
    console.log(await runTests(hanging, { atOnce: 1, endsAt: performance.now() + 100 }))`
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script])
  t.match(stdout, /^The time of this run has ended hangs after \d+ s\.\n\[\]$/)
})
