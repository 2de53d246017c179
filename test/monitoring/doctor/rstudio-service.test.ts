import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { judgeRStudioService } from '../../../src/monitoring/doctor/server/rstudio-service.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { doctor } from './doctor.ts'

for (const [enabled, active, result, advice] of [
  ['enabled', 'active', 'warning', /node drain.*disable --now rstudio-server/],
  ['disabled', 'active', 'warning', /disable --now/],
  // It retries while Atelier has the port.
  ['masked', 'activating', 'warning', /disable --now/],
  ['enabled', 'failed', 'warning', /systemctl disable rstudio-server/],
  ['disabled', 'inactive', 'ok', undefined],
  ['not-found', 'inactive', 'skipped', undefined],
  ['', '', 'skipped', undefined],
] as const) {
  t.test(
    `a service of RStudio Server that is "${enabled}" and "${active}": ${result}`,
    async (t) => {
      t.match(judgeRStudioService({ enabled, active }), { result, ...(advice && { mend: advice }) })
    },
  )
}

t.test("the doctor notices the unit that RStudio's package enables", needs('mounts'), async (t) => {
  const units = await dataDirectory(t)
  const unit = '[Service]\nExecStart=/bin/false\n[Install]\nWantedBy=multi-user.target\n'
  writeFileSync(join(units, 'rstudio-server.service'), unit)
  const enter = `mount --bind "$0" /etc/systemd/system && SYSTEMD_OFFLINE=1 exec "$@"`
  const set = { 'data.directory': await dataDirectory(t) }
  const by = ['unshare', '--mount', 'sh', '-c', enter, units]
  const examine = async () =>
    (await doctor(['--only', 'rstudio-service'], set, by)).of('rstudio-service')
  t.equal(await examine(), 'ok: rstudio-server.service is disabled and not running.')
  mkdirSync(join(units, 'multi-user.target.wants'))
  symlinkSync(
    '/etc/systemd/system/rstudio-server.service',
    join(units, 'multi-user.target.wants/rstudio-server.service'),
  )
  t.match(await examine(), /^warning: rstudio-server\.service is enabled\./)
})
