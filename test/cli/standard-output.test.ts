import { execa } from 'execa'
import t from 'tap'
import { exampleConfig } from '../../src/config/example.ts'

const COMMAND = '"$0" dist/src/main.js config example'
const inShell = (line: string) =>
  execa('bash', ['-o', 'pipefail', '-c', line, process.execPath], { stripFinalNewline: false })

t.test('a pipe gets all output of a command, also beyond its buffer', async (t) => {
  t.ok(exampleConfig().length > 65_536)
  // The shell reads a pipe byte by byte.
  const { stdout } = await inShell(
    `${COMMAND} | while IFS= read -r line; do printf '%s\\n' "$line"; done`,
  )
  t.ok(stdout === exampleConfig())
})

t.test('a command ends if its reader leaves early', async (t) => {
  t.equal((await inShell(`${COMMAND} | head -c 1`)).stdout, '#')
})

for (const [what, line] of [
  ['nothing', 'PRINT >/dev/full'],
  ['only a part', "trap '' XFSZ; ulimit -f 1; PRINT >FILE"],
] as const)
  t.test(`a command fails like cat if ${what} of its output is written`, async (t) => {
    const run = (print: string) => inShell(line.replace('PRINT', print).replace('FILE', file))
    const file = `${t.testdir()}/out`
    await t.rejects(run('cat atelier.example.toml'), { message: /exit code 1:/ })
    await t.rejects(run(COMMAND), { message: /exit code 1:.*output is incomplete: E/s })
  })
