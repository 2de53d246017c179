import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { socketAppears, withScriptInEnvironment } from '../../src/sessions/ide-start.ts'

t.test(
  "a session's script runs from the environment, and its programs do not inherit it",
  async (t) => {
    const script = `echo "it's $GIVEN" '$(id) \\'\nenv | grep -c SCRIPT || :`
    const { exe, args, environment } = withScriptInEnvironment({
      user: 'ada',
      name: 'jupyterlab',
      exe: '/bin/sh',
      args: ['-c', script],
      environment: { GIVEN: 'given' },
      workingDirectory: '/',
      tags: [],
    })
    t.notMatch(args.join(' '), 'echo')
    const output = execFileSync(exe, args, { env: environment, encoding: 'utf8' })
    t.equal(output, "it's given $(id) \\\n0\n")
  },
)

t.test('the wait for a socket ends when it appears, or with its signal', async (t) => {
  const path = join(t.testdir(), 'ide.sock')
  t.equal(await socketAppears(path, AbortSignal.abort()), false)
  const appears = socketAppears(path, new AbortController().signal)
  writeFileSync(path, '')
  t.equal(await appears, true)
})
