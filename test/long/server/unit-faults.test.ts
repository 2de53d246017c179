import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { runningUnits } from './running-units.ts'

t.test('the systemd units work on a real host', async (t) => {
  const { host, address, ann, run, property, goesOn } = await runningUnits(t)

  const killed = await property('atelier', 'MainPID')
  await run(`systemctl restart atelier-launcher && kill -KILL ${killed}`)
  await goesOn('the Launcher was restarted and the node was killed')
  t.not(await property('atelier', 'MainPID'), killed, 'systemd has started another node')

  // A FUSE file system whose program never reads a request. It ends with the shell.
  await run(`set -e; [ -e /dev/fuse ] || mknod /dev/fuse c 10 229; exec 5<>/dev/fuse
    mount -i -t fuse -o fd=5,rootmode=40000,user_id=0,group_id=0,allow_other hanging /home
    trap 'umount -l /home' EXIT
    systemctl restart atelier-launcher; systemctl restart atelier`)
  await goesOn('a restart while the homes hung')

  await run(`printf '[log]\\nlevel = "loud"\\n' >> /etc/atelier/atelier.toml`)
  t.match(await host.run('systemctl reload atelier'), { code: 1 })
  t.match(await run('journalctl -u atelier --no-pager -n 20'), /log\.level: .*must be/)

  await run('systemctl restart --no-block atelier')
  const status = async () => (await fetch(`${address}/health`)).status
  const restarts = async () => Number(await property('atelier', 'NRestarts'))
  await until(async () => (await status()) === 503)
  const before = await restarts()
  const statuses = new Set<number>()
  await until(async () => {
    const hasRestarted = (await restarts()) > before
    statuses.add(await status())
    return hasRestarted
  })
  t.strictSame([...statuses], [503], 'a node that cannot start responds, also between two starts')
  await run(`sed -i '/^\\[log\\]/,$d' /etc/atelier/atelier.toml && systemctl restart atelier`)
  t.equal(await status(), 200)
  await goesOn('the configuration was repaired')

  await run('systemctl stop atelier-sessions')
  await until(async () => (await property('atelier-sessions', 'ActiveState')) === 'active')
  t.ok(await ann.start('jupyterlab'), 'sessions start again after all were stopped')
  const journal = await until(async () => {
    const text = await run('journalctl --no-pager')
    return text.includes('session closed for user ann') && text
  })
  t.notMatch(journal, /Failed to release session/, 'PAM closes a session without an error')

  // Changes the port as the manual describes.
  await run(`sed -i 's/^port = .*/port = 81/; /^\\[log\\]/,$d' /etc/atelier/atelier.toml
    sed -i 's/:80$/:81/' /etc/systemd/system/atelier.socket.d/port.conf
    systemctl daemon-reload
    systemctl restart atelier.socket`)
  await until(async () => /port 81 with/.test(await property('atelier', 'StatusText')))
})
