import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { PROJECT } from './tarball-contents.ts'

/** Runs the script with a STAND-IN for Docker, which notes its calls and fails for those that contain `failing`. */
async function images(t: Test, failing: string, ...args: string[]) {
  const script = `#!/bin/sh\necho "$*" | tee -a "$0.calls" | grep -v -e '${failing}'\n`
  const tool = join(t.testdir({ docker: script, 'docker.calls': '' }), 'docker')
  chmodSync(tool, 0o755)
  const env = { CONTAINER_TOOL: tool, BUILD_VERSION: '1.2.3' }
  const { exitCode, stdout, stderr } = await execa(join(PROJECT, 'packaging/images.sh'), args, {
    env,
    reject: false,
  })
  return { exitCode, stdout, stderr, calls: readFileSync(`${tool}.calls`, 'utf8') }
}

t.test('standard output has only the values, and options reach both builds', async (t) => {
  const { stdout, calls } = await images(
    t,
    'nothing',
    'hub.example.com/team/',
    '--build-arg',
    'A=1',
  )
  t.equal(stdout, 'image:\n  repository: hub.example.com/team/atelier\n  tag: "1.2.3"')
  t.equal(calls.match(/^build .* --build-arg A=1 \.$/gm)?.length, 2)
})

t.test('a failed build pushes nothing, and prints no values', async (t) => {
  const { exitCode, stdout, calls } = await images(t, 'target sessions', 'hub.example.com')
  t.strictSame([exitCode, stdout, calls.includes('push')], [1, '', false])
})

t.test('a refused push names the command that signs in', async (t) => {
  const { exitCode, stdout, stderr } = await images(t, '^push', 'hub.example.com/team')
  t.strictSame([exitCode, stdout], [1, ''])
  t.match(stderr, /run: docker login hub\.example\.com$/)
})

t.test('a URL instead of a registry is refused before the build', async (t) => {
  const { exitCode, stderr, calls } = await images(t, 'nothing', 'https://hub.example.com')
  t.strictSame([exitCode, calls], [2, ''])
  t.match(stderr, 'without https://')
})
