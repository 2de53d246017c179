import t from 'tap'
import { summarizeProblems } from '../../../src/web/files/page/problem-summary.ts'

t.test('a summary does not claim that all files had the first problem', async (t) => {
  const problems = ['a already exists.', 'You are not allowed to move b.', 'c does not exist.']
  t.equal(summarizeProblems(problems), 'a already exists. 2 more also failed.')
  t.equal(summarizeProblems(problems.slice(0, 1)), 'a already exists.')
  t.equal(summarizeProblems([]), undefined)
})
