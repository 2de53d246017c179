import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'
import { runningUnits } from './running-units.ts'

t.test('sessions keep running while systemd restarts or stops the units', async (t) => {
  const { host, address, ann, session, run, property, goesOn } = await runningUnits(t)

  const load = steadyLoad(t, {
    perSecond: 40,
    headers: { cookie: ann.cookie },
    keepAlive: false,
    next: (count) => ({
      method: 'GET',
      url: address + (count % 2 === 0 ? '/api/v1/sessions' : `${session.url}api/told`),
    }),
  })
  await run('systemctl restart atelier-launcher atelier')
  await run('systemctl daemon-reload && systemctl restart atelier')
  const rate = await load.stop()
  t.same(load.failures, [], 'no request fails during the restarts')
  t.comment(`${load.answered} requests, ${rate.toFixed()}/s, slowest ${load.slowest.toFixed()} ms`)
  await goesOn('restarts')

  // Takes effect when the node starts again.
  await run(`mkdir -p /etc/systemd/system/atelier.service.d
    printf '[Service]\\nWatchdogSec=3\\n' > /etc/systemd/system/atelier.service.d/watchdog.conf
    systemctl daemon-reload`)
  await run(`kill -KILL ${await property('atelier', 'MainPID')}`)
  await goesOn('its node was killed')

  const hung = await property('atelier', 'MainPID')
  await run(`kill -STOP ${hung}`)
  await until(async () => !['0', hung].includes(await property('atelier', 'MainPID')))
  await goesOn('its node hung')
  t.match(await run('journalctl -u atelier --no-pager'), /Watchdog timeout/)

  const file = join(host.root, 'etc/atelier/atelier.toml')
  const config = await run('cat /etc/atelier/atelier.toml')
  await writeFile(file, `${config}\n[log]\nlevel = "loud"\n`)
  t.match(await host.run('systemctl reload atelier'), { code: 1 })
  t.match(await run('journalctl -u atelier --no-pager -n 20'), /log\.level: .*must be/)
  await writeFile(file, `${config}\n[log]\nlevel = "debug"\n`)
  await run('systemctl reload atelier atelier-launcher')
  await until(async () => /log\.level/.test(await run('journalctl -u atelier -n 5 --no-pager')))
  await goesOn('a reload')

  await run('systemctl stop atelier.socket atelier atelier-launcher')
  t.match(await run('pgrep -u ann -f ide.mjs'), /^\d+$/, 'only the session is still running')
  await run('systemctl start atelier-launcher atelier')
  await goesOn('a stop and a start')

  t.equal((await ann.request('DELETE', `/api/v1/sessions/${session.id}`)).status, 202)
  await ann.untilState(session.id, 'Stopped')
  await until(async () => (await host.run('pgrep -u ann')).code === 1)
})
