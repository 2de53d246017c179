import t from 'tap'
import { readOutput } from '../../browser/read-output.ts'

t.test('a user reads the 100 MB output of a running job', (t) =>
  readOutput(t, {
    lines: 1_500_000,
    needle: 1_234_567,
    wanted: 1_000_000,
    elevenTimes: 'line 77777',
    looks: 'thorough',
  }),
)
