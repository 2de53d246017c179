import { join } from 'node:path'
import t from 'tap'
import { runInstallCommand } from '../../../src/ides/install/command.ts'

t.test('captures the output of a command that ends immediately', async (t) => {
  const directory = t.testdir()
  const run = (at: number) =>
    runInstallCommand({
      words: ['echo', `${at}`],
      cwd: directory,
      environment: { PATH: '/usr/bin:/bin' },
      logFile: join(directory, 'log'),
      signal: new AbortController().signal,
      timeoutMs: 600_000,
    })
  const said = await Promise.all(Array.from({ length: 20 }, (_, at) => run(at)))
  t.strictSame(
    said,
    said.map((_, at) => `$ echo ${at}\n${at}`),
  )
})
