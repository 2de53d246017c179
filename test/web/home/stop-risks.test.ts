import t from 'tap'
import { nameProblem } from '../../../src/web/home/name-problem.ts'
import { runningWords, stopRisks } from '../../../src/web/home/stop-dialog.tsx'

const NOW = Date.parse('2026-01-01T12:00:00Z')
const MINUTE = 60_000

function risks(state: 'Active' | 'Idle' | 'Lost' | 'Starting', minutes: number, cpu = 0) {
  const lastUsedAt = new Date(NOW - minutes * MINUTE).toISOString()
  return stopRisks({ state, lastUsedAt, cpuPercent: cpu }, NOW).join(' ')
}

t.test('a stop asks first if the session computes or was just used', async (t) => {
  t.equal(risks('Active', 2), 'It was last used 2 min ago.')
  t.equal(risks('Active', 90, 98), 'It is computing: 98 % CPU. It was last used 1 h ago.')
  t.equal(risks('Idle', 3), 'It was last used 3 min ago.')
  t.match(risks('Idle', 90, 50), /^It is computing/)
  t.match(risks('Lost', 90), /may come back/)
})

t.test('a stop does not ask if nothing can be lost', async (t) => {
  t.equal(risks('Idle', 90), '')
  t.equal(risks('Starting', 0), '')
})

t.test('the question names notebooks and terminals', async (t) => {
  const notebooks = ['train.ipynb']
  t.strictSame(runningWords({ notebooks, terminalPrograms: null }), notebooks)
  t.strictSame(runningWords({ notebooks, terminalPrograms: 1 }), [
    'train.ipynb',
    'a program in a terminal',
  ])
  t.strictSame(runningWords({ notebooks: [], terminalPrograms: 2 }), ['programs in 2 terminals'])
})

t.test('long names are refused with their length', async (t) => {
  t.equal(nameProblem(` ${'x'.repeat(100)} `), null)
  t.equal(nameProblem('x'.repeat(112)), 'Use at most 100 characters. This name has 112.')
})
