import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const CHECK = fileURLToPath(new URL('../../lint/check-programs.sh', import.meta.url))

t.test('the check finds mistakes in shell and Python files, also without a suffix', async (t) => {
  const folder = t.testdir({
    'good.sh': '#!/bin/sh\necho "$1"\n',
    'good.py': 'print(1)\n',
    'unquoted.sh': '#!/bin/sh\nrm $1\n',
    'undefined.py': 'print(nothing)\n',
    postinst: '#!/bin/sh\n[[ -e a ]]\n',
    LICENSE: 'rm $1\n',
    node_modules: { 'foreign.sh': 'rm $1\n' },
  })
  const { status, stdout } = spawnSync('bash', [CHECK, folder], { encoding: 'utf8' })
  t.equal(status, 1)
  t.strictSame(stdout.match(/[\w.]+(?=:\d+:\d+:)/g)?.toSorted(), [
    'postinst',
    'undefined.py',
    'unquoted.sh',
  ])
})

t.test('new programs in src/ need annotations, format and types', async (t) => {
  const check = (src: Record<string, string>) => {
    const folder = t.testdir({
      'good.sh': '#!/bin/sh\n',
      'outside.py': 'a=1\n',
      src: { ides: src },
    })
    return spawnSync('bash', [CHECK, folder], { encoding: 'utf8' })
  }
  const accepted = check({
    'good.py':
      'from tornado import web\n\n\ndef fail(status: int) -> None:\n    raise web.HTTPError(status)\n',
    'shortcuts.py': 'def exempt(a):\n  return a+len(1)\n',
    'page.js': '',
    'new.ts': '',
  })
  t.equal(accepted.status, 0, accepted.stdout + accepted.stderr)
  for (const [name, text] of Object.entries({
    'unannotated.py': 'def same(a):\n    return a\n',
    'unformatted.py': 'a=1\n',
    'mistyped.py': 'a: int = "1"\n',
    'new.js': '',
  })) {
    t.match(check({ [name]: text }), { status: 1, stdout: name }, name)
  }
})

t.test('the check says what to do if the linters cannot be installed', async (t) => {
  const folder = t.testdir({ file: '' })
  const env = { ...process.env, ATELIER_TEST_CACHE: `${folder}/file` }
  const { status, stderr } = spawnSync('bash', [CHECK, folder], { encoding: 'utf8', env })
  t.equal(status, 1)
  t.match(stderr, /shellcheck, ruff or ty is missing in .*run: bash lint\/install-linters.sh\n$/)
})
