import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import t from 'tap'
import {
  checkEndings,
  type EndingSite,
  receiveWebhooks,
  runScript,
} from '../../fixtures/jobs/endings.ts'
import { until } from '../../fixtures/until.ts'
import { runningUnits } from './running-units.ts'

t.test('jobs and sessions say that their server has ended them', async (t) => {
  const { host, address, ann, session, run, property } = await runningUnits(t)
  const probe = connect(80, host.address)
  await once(probe, 'connect')
  const webhooks = await receiveWebhooks(t, probe.localAddress)
  probe.destroy()
  await run(`printf '[jobs]\\nwebhook_hosts = ["${webhooks.host}"]\\n' >> /etc/atelier/atelier.toml
    systemctl restart atelier`)
  const site: EndingSite = {
    user: () => ann,
    address: () => address,
    place: {},
    webhooks,
    write(name, text) {
      writeFileSync(join(host.root, 'home/ann', name), text, { mode: 0o644 })
      return `/home/ann/${name}`
    },
  }

  const orphan = `(perl -e '1 while (times)[0] + (times)[1] < 2' &) | cat`
  const { cpuSeconds } = await runScript(site, 'orphan.sh', orphan)
  t.ok(Number(cpuSeconds) >= 2, `cgroup v2 counts a process without a parent: ${cpuSeconds} s`)

  await checkEndings(t, site, { cancel: { end: () => run('systemctl stop atelier-sessions') } })
  t.match((await ann.untilState(session.id, 'Failed')).reason, /stopped from outside/)
  await until(async () => (await property('atelier-sessions', 'ActiveState')) === 'active')
  t.equal((await runScript(site, 'later.sh', 'true')).exitCode, 0, 'later jobs succeed')

  const shutDown = async () => {
    await host.run('systemctl poweroff')
    await until(() => !existsSync(host.root))
    await host.kill()
  }
  const boot = async () => {
    const time = Date.now()
    await host.boot()
    return time
  }
  for (const ways of [
    { shutdown: { end: shutDown } },
    { 'power cut': { end: () => host.kill() } },
  ]) {
    const { id } = await ann.start('jupyterlab')
    await checkEndings(t, site, ways, { begin: async () => {}, end: boot })
    await until(async () => 'resumed' in (await ann.session(id)))
    t.match(await ann.session(id), {
      resumed: 'shutdown' in ways ? /maintenance/ : /server failed/,
    })
  }
})
