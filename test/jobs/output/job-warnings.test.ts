import t from 'tap'
import { newWarnings, WarningScanner, warningsIn } from '../../../src/jobs/output/job-warnings.ts'

t.test('finds each warning once, however the streams are cut and mixed', async (t) => {
  const scanner = new WarningScanner()
  for (const character of 'x atelier: Warning: no\natelier: Warning: a\0b\r\natelier: no\n'.repeat(
    2,
  )) {
    scanner.take('stderr', character)
    scanner.take('stdout', 'other')
  }
  t.strictSame(scanner.warnings, ['a b'])
})

t.test('limits the number and length of warnings', async (t) => {
  const lines = Array.from({ length: 20 }, (_, n) => `atelier: Warning: ${n}${'x'.repeat(5000)}`)
  const warnings = warningsIn(lines.join('\n'))
  t.equal(warnings.length, 10)
  t.ok(warnings.every(({ length }) => length < 1000))
  t.equal(newWarnings({ warnings }, ['more']), undefined)
})

t.test('a restarted node keeps the warnings that it has not read again', async (t) => {
  t.equal(newWarnings({ warnings: ['a', 'b'] }, ['a']), undefined)
  t.strictSame(newWarnings({ warnings: ['a'] }, ['b']), { warnings: ['a', 'b'] })
})
