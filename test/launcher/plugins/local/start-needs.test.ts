import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import {
  diskProblem,
  HomesCheck,
  markerProblem,
} from '../../../../src/launcher/plugins/local/start-needs.ts'
import { until } from '../../../fixtures/until.ts'

t.test('the check of the homes follows their marker', async (t) => {
  const marker = join(t.testdir(), 'marker')
  const check = new HomesCheck(marker, () => 0)
  t.match(await until(() => check.problem() ?? undefined), `${marker} is missing`)
  writeFileSync(marker, '')
  await until(() => check.problem() === null)
})

t.test('a check that does not end is reported without waiting for it', async (t) => {
  let now = 0
  const check = new HomesCheck('/', () => now)
  t.equal(check.problem(), null)
  now = 11_000
  t.match(check.problem(), 'do not respond')
  await until(() => check.problem() === null)
})

t.test('a stale mount and a missing folder are problems, and root squash is none', async (t) => {
  t.match(markerProblem('/m', "stat: cannot read '/m': Stale file handle\n"), 'Stale file handle')
  t.equal(markerProblem('/m', "stat: cannot read '/m': Permission denied\n"), null)
  t.equal(diskProblem(t.testdir()), null)
  t.match(diskProblem('/no/such/folder'), 'cannot write to /no/such/folder')
})
