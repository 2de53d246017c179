import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Test } from 'tap'

/** Runs the Python tests of this folder with a Python that has Jupyter Server. */
export async function passesPythonTests(t: Test, python: string): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'kept-output-'))
  t.teardown(() => rmSync(home, { recursive: true }))
  const { exitCode, stderr } = await execa(python, ['-B', '-m', 'unittest'], {
    cwd: fileURLToPath(new URL('.', import.meta.url)),
    env: { HOME: home },
    extendEnv: false,
    reject: false,
  })
  t.equal(exitCode, 0, 'all tests pass', { diagnostic: exitCode !== 0, stderr })
  t.match(stderr, /^Ran [1-9]\d+ tests/m)
}
