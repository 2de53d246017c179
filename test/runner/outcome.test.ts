import { spawnSync } from 'node:child_process'
import t from 'tap'
import { conclusion, outcomeOf } from './outcome.ts'

/** Runs a script with the real tap, and returns its outcome. */
function outcomeOfScript(script: string) {
  const { stdout, status } = spawnSync(process.execPath, ['--input-type=module'], {
    input: `import t from 'tap'\n${script}`,
    env: {},
    encoding: 'utf8',
  })
  return outcomeOf('file', stdout, status === 0)
}

t.test('skipped tests are counted with their reasons, and never as passed', async (t) => {
  const script = `
    t.test('all files are loaded', async () => {})
    t.test('passes', async (t) => t.pass())
    t.test('fails', async (t) => t.fail())
    t.test('outer', { skip: 'needs root' }, async () => {})
    t.test('passes in part', async (t) => {
      t.pass()
      await t.test('inner', { skip: true }, async () => {})
    })`
  t.strictSame(outcomeOfScript(script), {
    passed: 2,
    failed: 1,
    skipped: [
      { what: 'file: outer', why: 'needs root' },
      { what: 'file: inner', why: 'gives no reason' },
    ],
  })
})

t.test('a file that skips itself is counted as skipped', async (t) => {
  t.strictSame(outcomeOfScript(`t.plan(0, 'needs R')`), {
    passed: 0,
    failed: 0,
    skipped: [{ what: 'file', why: 'needs R' }],
  })
})

t.test('the exit code counts if no test has failed', async (t) => {
  t.strictSame(outcomeOf('lint', 'fine', true), { passed: 1, failed: 0, skipped: [] })
  t.strictSame(outcomeOf('file', 'ok 1 - a', false), { passed: 1, failed: 1, skipped: [] })
})

t.test('a run without skipped tests ends with two counts', async (t) => {
  const fine = { passed: 2, failed: 0, skipped: [] }
  t.strictSame(conclusion([fine, fine], true), {
    lines: ['', '4 passed, 0 failed'],
    hasSucceeded: true,
  })
  t.equal(conclusion([fine, { ...fine, failed: 1 }], false).hasSucceeded, false)
  t.equal(conclusion([], false).hasSucceeded, false, 'no test was found')
})

t.test('skipped tests are listed by reason, and fail the run only in CI', async (t) => {
  const skipped = [
    { what: 'c', why: 'needs root' },
    { what: 'b', why: 'needs R' },
    { what: 'a', why: 'needs root' },
  ]
  const outcomes = [{ passed: 1, failed: 0, skipped }]
  const local = conclusion(outcomes, false)
  t.strictSame(local.lines.slice(2, 7), ['  needs R', '    b', '  needs root', '    a', '    c'])
  t.equal(local.lines.at(-1), '1 passed, 0 failed, 3 skipped')
  t.equal(local.hasSucceeded, true)
  const ci = conclusion(outcomes, true)
  t.match(ci.lines.join('\n'), /no test may be skipped with CI=true/)
  t.equal(ci.lines.at(-1), '1 passed, 0 failed, 3 skipped')
  t.equal(ci.hasSucceeded, false)
  t.equal(conclusion([{ passed: 1, failed: 1, skipped }], false).hasSucceeded, false)
})
