import t from 'tap'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { needs } from '../../fixtures/needs.ts'
import {
  atelier,
  becomeOrdinary,
  conformance,
  LOCAL,
  LOCAL_LACKS,
  passes,
} from '../../launcher/conformance/fixtures/conformance.ts'
import { blocks } from '../../launcher/conformance/fixtures/document.ts'

/** The features that the examples omit to stay short. */
const EXAMPLES_LACK = ['usage', 'cancel', 'load-balancer-nodes', 'config-reload', 'metrics']

t.test('the local plugin conforms with PAM logins', needs('accounts'), async (t) => {
  const { name } = await makeAccount(t)
  passes(t, await conformance([], LOCAL, '--user', name), LOCAL_LACKS)
})

for (const [what, plugin, lacks] of [
  ['the local plugin', LOCAL, LOCAL_LACKS],
  ['the example in Python', ['docs/examples/plugin.py'], EXAMPLES_LACK],
  [
    'the example in TypeScript',
    [process.execPath, '--', 'dist/docs/examples/plugin.js'],
    [...EXAMPLES_LACK, 'suspend-resume'],
  ],
] as const) {
  t.test(`${what} conforms when an ordinary user runs it`, async (t) => {
    passes(t, await conformance(await becomeOrdinary(t), plugin), lacks)
  })
}

t.test('each command on the plugin page works', async (t) => {
  const become = await becomeOrdinary(t)
  const lines = blocks('sh').flatMap((block) => block.trim().split('\n'))
  t.not(lines.length, 0)
  for (const line of lines) {
    const [program, ...words] = line.split(' ')
    t.equal(program, 'atelier')
    const { exitCode, stdout } = await atelier(become, ...words)
    t.equal(exitCode, 0, `${line}\n${stdout}`)
  }
})
