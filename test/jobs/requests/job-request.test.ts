import t from 'tap'
import { checkRequest } from '../../../src/jobs/requests/check-request.ts'
import { jobRequest } from '../../../src/jobs/requests/job-request.ts'
import { strictly } from '../../fixtures/strictly.ts'

t.test('derives the kind of a job from the file extension', async (t) => {
  for (const [script, kind] of [
    ['/a/fit.R', 'r'],
    ['/a/fit.r', 'r'],
    ['/a/fit.py', 'python'],
    ['/a/fit.sh', 'shell'],
    ['/a.b/fit.bash', 'shell'],
    ['/a/Fit.IPYNB', 'notebook'],
  ]) {
    t.match(jobRequest({ script }), { kind, name: script?.split('/').at(-1) })
  }
  t.match(jobRequest({ script: '/a/fit', kind: 'python' }), { kind: 'python', name: 'fit' })
  t.throws(() => jobRequest({ script: '/a.sh/fit' }), { code: 'BAD_REQUEST', message: /^kind: / })
})

t.test('a job runs either a file or a command', async (t) => {
  t.match(jobRequest({ command: 'nightly', name: 'Mine' }), { kind: 'command', name: 'Mine' })
  t.match(jobRequest({ command: 'nightly' }), strictly({ script: null, name: 'nightly', args: [] }))
  for (const request of [
    {},
    { script: '/a.sh', command: 'nightly' },
    { command: 'nightly', kind: 'r' as const },
    { script: '/a.sh', kind: 'command' as const },
  ]) {
    t.throws(() => jobRequest(request), { code: 'BAD_REQUEST' }, JSON.stringify(request))
  }
})

t.test('Quarto and R Markdown documents are reports, with parameters as NAME=VALUE', async (t) => {
  const check = (script: string, args: readonly string[] = []) =>
    checkRequest(jobRequest({ script, args, kind: 'report' }), {})
  t.strictSame(
    ['/a.qmd', '/a.Rmd', '/a.RMD'].map((script) => jobRequest({ script }).kind),
    Array(3).fill('report'),
  )
  t.doesNotThrow(() => check('/a.qmd', ['year=2026', 'first.name=a = b', 'empty=']))
  for (const other of ['2026', '--output=/x', '=1']) {
    t.throws(() => check('/a.qmd', [other]), { message: /takes parameters as NAME=VALUE/ })
  }
  t.throws(() => check('/a.txt'), { message: /must end in \.qmd or \.Rmd/ })
})
