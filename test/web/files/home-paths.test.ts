import t from 'tap'
import { fullPath, pathProblem, shortPath } from '../../../src/web/files/home-paths.ts'
import { EMPTY_DRAFT, findProblems, withFullPaths } from '../../../src/web/jobs/new/job-draft.ts'

t.test('a path that the pages show can be typed', async (t) => {
  t.equal(shortPath('/home/ann/study', '/home/ann'), '~/study')
  for (const path of ['/home/ann/study', '/home/ann/a b/~', '/home/anna/a', '/data/~/x']) {
    t.equal(fullPath(shortPath(path, '/home/ann'), '/home/ann'), path)
  }
  t.equal(shortPath('/data/x', null), '/data/x')
  t.equal(fullPath(' ~ ', '/home/ann'), '/home/ann')
  t.equal(fullPath('~/study', '/'), '/study')
})

t.test('other relative paths are refused with what would be right', async (t) => {
  const problem = (typed: string, home: string | null) => pathProblem(fullPath(typed, home))
  for (const typed of ['', ' /data', '~', '~/']) t.equal(problem(typed, '/home/ann'), undefined)
  for (const typed of ['study', '~bob/study', './study']) {
    t.equal(problem(typed, '/home/ann'), 'Enter a path that starts with / or ~/.')
  }
  t.match(problem('~/study', null), 'Your home folder could not be looked up.')
})

t.test('the script and the working directory of a job may begin with ~', async (t) => {
  const draft = withFullPaths({ ...EMPTY_DRAFT, script: '~/a.R', workingDirectory: '~' }, '/h/ann')
  t.strictSame(
    [draft.script, draft.workingDirectory, findProblems(draft)],
    ['/h/ann/a.R', '/h/ann', {}],
  )
})
