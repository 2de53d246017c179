import { execFileSync } from 'node:child_process'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { OWN_RUNTIME } from '../../src/ides/runtime/own-runtime.ts'
import { programText, shellWords, withValues } from '../../src/system/program-text.ts'
import { fc } from '../fixtures/properties.ts'

t.test('a program contains each included file once, and no comments', async (t) => {
  const folder = t.testdir({
    'main.sh': '#!/bin/sh\n# Says all.\n. ./parts/a.sh\n. ./b.sh\n. "$HOME/c.sh"\necho $#\n',
    'b.sh': 'echo b\n',
    parts: { 'a.sh': '  # Says a.\n. ../b.sh\necho a\n' },
  })
  t.equal(
    programText(pathToFileURL(`${folder}/main.sh`)),
    '#!/bin/sh\necho b\necho a\n. "$HOME/c.sh"\necho $#\n',
  )
})

t.test('a program as text does what it does as a file with the runtime', async (t) => {
  const lines = [
    '. "$ATELIER_RUNTIME/environments/module-lines.sh"',
    `print_module_lines "it's" | grep -v '^#'`,
    'bash "$ATELIER_RUNTIME/environments/conda/activate-conda.sh" "$PWD"',
  ]
  const state = '{"env_vars":{"CHOSEN":"yes"}}'
  const cwd = t.testdir({ 'main.sh': lines.join('\n'), 'conda-meta': { state } })
  const run = (args: string[], more = {}) =>
    execFileSync('/bin/sh', args, {
      cwd,
      encoding: 'utf8',
      env: { PATH: '/usr/bin:/bin', ...more },
    })
  const asFile = run(['main.sh'], { ATELIER_RUNTIME: `${OWN_RUNTIME.parent}/${OWN_RUNTIME.id}` })
  t.match(asFile, /^load_module 'it.*^export CHOSEN='yes'/ms)
  t.equal(run(['-c', programText(pathToFileURL(`${cwd}/main.sh`))]), asFile)
})

t.test('refuses a program that would still need the runtime', async (t) => {
  const folder = t.testdir({ 'main.sh': 'cp "$ATELIER_RUNTIME/ides/session.sh" .' })
  t.throws(() => programText(pathToFileURL(`${folder}/main.sh`)), /cannot travel as text/)
})

t.test('sh gets every value and list unchanged', async () => {
  const text = fc.string({ unit: fc.constantFrom(...`'"\\\r\n$\`!#* é~`.split('')) })
  const program = `eval "set -- $GIVEN_LIST"; printf '%s\\0' "$GIVEN_TEXT" "$@"`
  await fc.assert(
    fc.property(text, fc.array(text), (value, list) => {
      const script = withValues(program, { GIVEN_TEXT: value, GIVEN_LIST: shellWords(list) })
      const printed = execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8' })
      return printed === [value, ...list].map((each) => `${each}\0`).join('')
    }),
  )
})

t.test('a value can come from a variable, and child processes do not get it', async (t) => {
  const script = withValues('echo "$GIVEN_A"; env', { GIVEN_A: { variable: 'B' } })
  const printed = execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8', env: { B: 'b  b' } })
  t.match(printed, /^b {2}b\n/)
  t.notMatch(printed, /GIVEN/)
})

t.test('refuses a program that uses a missing value', async (t) => {
  t.throws(() => withValues('echo "$GIVEN_A${GIVEN_AB}"', { GIVEN_A: '' }), /value for GIVEN_AB/)
})
