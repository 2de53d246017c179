import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'
import { startSite, withMount } from './slurm-site.ts'

t.test("the doctor checks each cluster of a site, within the site's rules", async (t) => {
  const { slurm, cluster } = await startSite(t)
  await slurm.stopController()
  const rules = 'job_submit.lua'
  copyFileSync(join(import.meta.dirname, rules), join(dirname(slurm.conf), rules))
  appendFileSync(slurm.conf, 'JobSubmitPlugins=lua\n')
  await slurm.startController()
  const { name: user } = await makeAccount(t)
  const settings = [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    'launcher.default_cluster="First"',
    'launcher.clusters.Here.type="local"',
    cluster('First'),
    cluster('Second', 'node-address=%n-eth.test'),
  ]
  const { directory } = await startTestAtelier(t, settings)
  const hosts = join(await dataDirectory(t), 'hosts')
  const second = '127.0.0.3 n1-eth.test n2-eth.test n3-eth.test'
  writeFileSync(hosts, `${readFileSync('/etc/hosts', 'utf8')}\n${second}\n`)
  const examine = (...args: readonly string[]) => {
    const flags = [...settings.flatMap((setting) => ['--set', setting]), '--user', user, ...args]
    const by = withMount(hosts, '/etc/hosts')
    return doctor(
      flags,
      { 'data.directory': directory, 'ides.directory': `${TEST_CACHE}/ides` },
      by,
    )
  }

  const refused = await examine('--only', 'slurm')
  t.match(refused.of('slurm-commands'), /^ok: First: Slurm 24\.11 answers\. Second: Slurm 24\.11/)
  t.match(refused.of('slurm-job'), /^failed: First: .* Second: .* name them with .*--account/)
  t.match(refused.of('slurm-ports'), /^skipped: /)

  const passed = await examine('--account', 'lab', '--only', 'slurm', 'ide-vscode')
  t.match(passed.of('ide-vscode'), /^ok: VS Code was ready/)
  t.match(passed.of('slurm-job'), /^ok: First: A job on n\d found .* Second: A job on n\d found/)
  t.match(passed.of('slurm-ports'), /^ok: First: This server reaches .* Second: .*n\d-eth\.test/)
})
