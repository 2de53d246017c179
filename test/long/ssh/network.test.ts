import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'

t.test('SSH over time', async (t) => {
  const { user, configure } = await startConfigurable([])
  const { id } = await user.start('ssh')
  const network = await tcpRelay(t, { to: { port: Number(new URL(user.address).port) } })
  const { start } = await signedInLaptop(t, user, `http://127.0.0.1:${network.port}`)

  await t.test('a connection survives an outage of the network, and loses no byte', async (t) => {
    const echo = start(`ssh ${id}.atelier 'echo ready; read -r _; seq 3000000'`)
    await echo.until(/ready/)
    network.cut()
    echo.type('\n')
    await echo.until(/Waiting\./)
    network.heal()
    const { exitCode, stdout, stderr } = await echo.ended
    t.equal(exitCode, 0)
    t.ok(
      stdout.split('\n').every((line, at) => line === String(at || 'ready')) &&
        stdout.endsWith('3000000'),
    )
    t.match(stderr, /Waiting\.\s+atelier: The connection is back/)
  })

  await t.test('typing counts as use, and keep-alives do not', async (t) => {
    const shell = start(
      `ssh -o ServerAliveInterval=1 -o ServerAliveCountMax=999 ${id}.atelier 'echo ready; read -r _'`,
    )
    await shell.until(/ready/)
    const typing = setInterval(() => shell.type('x'), 200)
    await configure('[limits."*"]\nstop_idle_after_seconds = 10')
    await delay(25_000)
    clearInterval(typing)
    t.match((await user.session(id)).state, /Active|Idle/)
    await user.untilState(id, 'Stopped')
    t.equal((await shell.ended).exitCode, 255)
  })

  await t.test('a command keeps its session while its connection lasts', async (t) => {
    const loop = 'for i in $(seq 30); do echo epoch $i; sleep 1; done'
    t.match(await start(`atelier ssh ${id} -- '${loop}'`).ended, {
      exitCode: 0,
      stdout: /epoch 30$/,
    })
    await user.untilState(id, 'Stopped')
  })

  await t.test('a warning reaches terminals, and never the data of a command', async (t) => {
    await configure('[limits."*"]\nstop_idle_after_seconds = 60')
    const shell = start(`ssh -tt ${id}.atelier`)
    shell.type('echo $((6 * 7))x\n')
    await shell.until(/42x/)
    const command = `${id}.atelier 'read -r _; printf data'`
    const piped = ['-T', '-qtt'].map((flag) => start(`ssh ${flag} ${command}`))
    const watched = ['', '-M -S shared -o ControlPersist=1'].map((flags) =>
      start(`script -qec "ssh ${flags} ${command}" /dev/null`),
    )
    for (const each of [shell, ...watched])
      await each.until(/atelier: This session ends within 2 minutes, unless you use it/)
    for (const each of piped) {
      each.type('\n')
      const { stdout, stderr } = await each.ended
      t.strictSame([stdout.trim(), stderr], ['data', ''])
    }
  })
})
