import t from 'tap'
import { isJobOf } from '../../src/cli/services/stop-rstudio.ts'

t.test('only the jobs of the stopping unit are stopped, in both versions of cgroups', async (t) => {
  const unit = '/a.slice/atelier-sessions.service'
  const first = (path: string, freezer: string) =>
    `5:freezer:${freezer}\n1:name=systemd:${path}\n0::/\n`
  const cases = [
    [`0::${unit}\n`, `0::${unit}/atelier-jobs-1/abc\n`, true],
    [`0::${unit}\n`, `0::${unit}/atelier-launcher\n`, false],
    [`0::${unit}\n`, `0::${unit}2/atelier-jobs-1/abc\n`, false],
    [first(unit, '/'), first(unit, '/atelier-jobs-1/abc'), true],
    [first(unit, '/'), first('/user.slice', '/atelier-jobs-2/abc'), false],
    ['', `0::${unit}/atelier-jobs-1/abc\n`, false],
  ] as const
  for (const [own, cgroups, expected] of cases) t.equal(isJobOf(own, cgroups), expected, cgroups)
})
