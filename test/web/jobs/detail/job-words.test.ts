import t from 'tap'
import type { JobView } from '../../../../src/web/api/job-view.ts'
import { exitWords } from '../../../../src/web/jobs/detail/exit-words.ts'
import { formatCommandLine, usedWords } from '../../../../src/web/jobs/detail/job-facts-words.ts'
import { nothingWords, removedWords } from '../../../../src/web/jobs/detail/nothing-words.ts'
import { jobView } from './job-view.ts'

t.test('explains exit codes', async (t) => {
  const cases: [changes: Partial<JobView>, words: string | null][] = [
    [{ exitCode: null }, null],
    [{ exitCode: 0 }, '0: success'],
    [{ exitCode: 1 }, '1: error'],
    [{ exitCode: 42 }, '42: error'],
    [{ exitCode: 127 }, '127: command not found'],
    [{ exitCode: 137 }, '137: killed (SIGKILL)'],
    [{ exitCode: 137, desired: 'killed' }, '137: killed on request'],
    [{ exitCode: 143, desired: 'stopped' }, '143: stopped on request'],
    [{ exitCode: 139 }, '139: crashed: invalid memory access (SIGSEGV)'],
    [{ exitCode: 255 }, '255: error'],
  ]
  for (const [changes, words] of cases) t.equal(exitWords(jobView(changes)), words)
})

t.test('shows the command line with shell quoting', async (t) => {
  const script = '/home/alice/a b.sh'
  const args = ['--n=3', 'x y', "it's", '']
  t.equal(
    formatCommandLine({ script, command: null, args }),
    `'/home/alice/a b.sh' --n=3 'x y' 'it'\\''s' ''`,
  )
  t.equal(formatCommandLine({ script: null, command: 'render', args: [] }), 'render')
})

t.test(
  'shows the current usage of a running job and the total usage of an ended job',
  async (t) => {
    const GIB = 2 ** 30
    const limits = { cpus: 2, memoryBytes: 4 * GIB }
    const running = jobView({ cpuPercent: 35, memoryBytes: 1.2 * GIB, limits })
    t.equal(usedWords(running), '0.35 of 2 CPUs, 1.2 of 4 GiB memory')
    const endedAt = new Date().toISOString()
    t.equal(
      usedWords(jobView({ endedAt, cpuSeconds: 187, peakMemoryBytes: GIB })),
      '3 min 7 s CPU time, peak memory 1.0 GiB (sampled)',
    )
    const exact = jobView({ endedAt, peakMemoryBytes: GIB, isPeakExact: true })
    t.equal(usedWords(exact), 'peak memory 1.0 GiB')
    t.equal(usedWords(jobView({ endedAt, cpuSeconds: 0.24 })), '0.2 s CPU time')
    t.equal(
      usedWords(jobView({ endedAt, cpuSeconds: 0, peakMemoryBytes: 0 })),
      '0 s CPU time',
      'no memory was measured',
    )
    t.equal(usedWords(jobView({ endedAt })), null)
    t.equal(usedWords(jobView({})), null)
  },
)

t.test('explains why there is no output', async (t) => {
  const startedAt = new Date().toISOString()
  t.match(nothingWords({ state: 'Pending', startedAt: null }), /not started yet/)
  t.match(nothingWords({ state: 'Running', startedAt }), /No output yet/)
  t.equal(nothingWords({ state: 'Finished', startedAt }), 'The job printed nothing.')
  t.match(nothingWords({ state: 'Canceled', startedAt: null }), /never started/)
  t.match(
    removedWords('2026-11-30T10:00:00Z', '2026-10-31T10:00:00Z'),
    /was removed on .*2026.*, 30 days after the job ended\.$/,
  )
  t.match(removedWords('2026-11-30T10:00:00Z', null), /2026\.?$|2026\.$/)
})
