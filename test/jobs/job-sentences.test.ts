import t from 'tap'
import {
  endSentence,
  jobsLimitSentence,
  turnSentence,
  withoutOutput,
} from '../../src/jobs/job-sentences.ts'
import { chooseErrorLine } from '../../src/jobs/output/last-error-line.ts'

const ENDS = [
  ['Finished', 0, '', null],
  ['Finished', 0, 'Well done.', 'Well done.'],
  ['Finished', 3, '', 'It ended with exit code 3.'],
  ['Finished', 143, 'Ended by SIGTERM.', 'It ended with exit code 143 (Ended by SIGTERM).'],
  ['Finished', 137, '', 'It was killed.'],
  [
    'Finished',
    137,
    'The job reached its memory limit of 64 MiB.',
    'The job reached its memory limit of 64 MiB.',
  ],
  ['Finished', 137, 'The server ran out of memory.', 'The server ran out of memory.'],
  ['Killed', 137, '', 'It was killed.'],
  ['Killed', null, '', 'Final state: killed.'],
  ['Failed', null, 'There is no such file.', 'There is no such file.'],
  ['Canceled', null, '', 'Final state: canceled.'],
] as const

for (const [status, exitCode, statusMessage, sentence] of ENDS) {
  t.test(`${status} with ${exitCode} and "${statusMessage}"`, async (t) => {
    t.equal(endSentence({ status, exitCode, statusMessage }), sentence)
  })
}

t.test('the sentence about a failed job has its last error line', async (t) => {
  const line = 'ValueError: no column x'
  const ended = { status: 'Finished', exitCode: 1, statusMessage: '' } as const
  t.equal(endSentence(ended, line), 'It ended with exit code 1: ValueError: no column x')
  t.equal(endSentence(ended), 'It ended with exit code 1.')
  t.equal(endSentence({ ...ended, status: 'Killed' }, line), 'It was killed.')
})

t.test('finds the line that says what went wrong', async (t) => {
  const lineOf = (...texts: string[]) =>
    chooseErrorLine(texts.map((text) => ({ text, type: 'stderr' as const })))
  t.equal(
    lineOf('Traceback', '  File "a.py"', 'ValueError: no column x', ''),
    'ValueError: no column x',
  )
  t.equal(lineOf('Error in f(1) : no', 'Calls: f', 'Execution halted'), 'Error in f(1) : no')
  t.equal(
    lineOf('Error in f(1) : ', '  a long text', 'Execution halted'),
    'Error in f(1) : a long text',
  )
  t.equal(
    lineOf('\u001b[31mboom\u001b[0m', 'atelier: Cell 4 failed. The rest was not run.'),
    'boom',
  )
  const halted = 'Execution halted'
  t.equal(lineOf('Error: no', 'In addition: Warning message:', 'NAs', halted), 'Error: no')
  t.equal(
    lineOf('Error in `f()`:', '! no', 'Backtrace:', ' 1. f()', halted),
    'Error in `f()`: ! no',
  )
  t.equal(lineOf('Error: caught', 'fine', 'boom'), 'boom')
  t.equal(lineOf('boom', 'srun: error: n1: task 0: Exited with exit code 1'), 'boom')
  const round = {
    text: '[… Round 2 begins on n1 at 2026-01-01 10:00:00 …]',
    type: 'stderr',
  } as const
  t.equal(lineOf('saving', round.text, 'Slurm ends this job at 10:01:00, because'), undefined)
  t.equal(chooseErrorLine([{ text: 'boom', type: 'stdout' }, round], true), 'boom')
  t.equal(lineOf(), undefined)
  t.equal(chooseErrorLine([{ text: 'fine', type: 'stdout' }]), undefined)
})

t.test('the messages name the limit', async (t) => {
  t.equal(
    turnSentence(2),
    'The limit of 2 running jobs is reached. This job starts when another one ends.',
  )
  t.match(jobsLimitSentence(1), /^You have 1 job running or waiting/)
  t.equal(jobsLimitSentence(0), 'Your administrator does not allow you any jobs.')
})

t.test('a reason without output keeps only the exit code', async (t) => {
  t.equal(
    withoutOutput('It ended with exit code 1: Error: password x'),
    'It ended with exit code 1.',
  )
  t.equal(withoutOutput('It ended with exit code 12.'), 'It ended with exit code 12.')
})
