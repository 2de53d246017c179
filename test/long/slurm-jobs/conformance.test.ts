import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { SUITE } from '../../../src/launcher/conformance/suite.ts'
import { isRoot, makeAccount } from '../../fixtures/identity/accounts.ts'
import {
  conformance,
  LOCAL,
  passes,
  SLURM_LACKS,
} from '../../launcher/conformance/fixtures/conformance.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'

/** Slurm starts jobs once a second, so the checks mostly wait. */
const AT_ONCE = 4

t.test('the Slurm plugin conforms, except for the differences of Slurm', async (t) => {
  const { conf } = await startSlurm(t)
  const file = join(t.testdir(), 'plugin.conf')
  writeFileSync(file, `slurm-conf=${conf}\npoll-interval-seconds=0.2\n`)
  const user = isRoot ? ['--user', (await makeAccount(t)).name] : []
  const plugin = [...LOCAL.slice(0, -1), 'slurm']
  const reports = await Promise.all(
    Array.from({ length: AT_ONCE }, (_, share) => {
      const names = SUITE.map(({ name }) => name).filter((_name, at) => at % AT_ONCE === share)
      return conformance([], plugin, '--config-file', file, ...user, '--only', ...names)
    }),
  )
  const [first] = reports
  t.ok(first)
  if (first === undefined) return
  passes(t, { ...first, checks: reports.flatMap(({ checks }) => checks) }, SLURM_LACKS)
})
