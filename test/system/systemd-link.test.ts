import t from 'tap'
import { nodeStatus } from '../../src/wiring/node.ts'
import { signInterval, systemdLink } from '../../src/system/systemd-link.ts'

t.test('a process sends systemd its status and regular watchdog signals', async (t) => {
  const told: string[] = []
  const environment = { NOTIFY_SOCKET: '/run/systemd/notify', WATCHDOG_USEC: '40000' }
  const link = systemdLink(environment, 1, () => (lines) => void told.push(lines))
  link.notifyStatus('Waits\nfor something.')
  link.notifyStatus('Works.', { atMostMs: 2000 })
  let sessions = 0
  const signs = new Promise<void>((resolve) => {
    link.ready(() => {
      if (sessions === 2) resolve()
      return `${sessions++} sessions`
    })
  })
  // The watchdog timer does not keep the process alive.
  const alive = setInterval(() => undefined, 1000)
  await signs
  clearInterval(alive)
  link.stopping()
  t.same(told.slice(0, 5), [
    'STATUS=Waits for something.',
    'EXTEND_TIMEOUT_USEC=2000000\nSTATUS=Works.',
    'READY=1\nSTATUS=0 sessions',
    'WATCHDOG=1\nSTATUS=1 sessions',
    'WATCHDOG=1\nSTATUS=2 sessions',
  ])
  t.match(told.at(-1), /^STOPPING=1\nSTATUS=Stopping: /)
})

t.test('a process that systemd did not start sends nothing', async (t) => {
  const link = systemdLink({}, 1, () => {
    throw new Error('there is no systemd')
  })
  t.doesNotThrow(() => {
    link.ready(() => 'here')
    link.stopping()
  })
})

t.test('a process sends several watchdog signals within the timeout of its unit', async (t) => {
  t.equal(signInterval({ WATCHDOG_USEC: '30000000', WATCHDOG_PID: '7' }, 7), 7500)
  t.equal(signInterval({ WATCHDOG_USEC: '30000000', WATCHDOG_PID: '7' }, 8), 10_000)
  t.equal(signInterval({}, 7), 10_000)
})

t.test('the status of a node names its port, its sessions and unreachable nodes', async (t) => {
  const member = (name: string, state: 'alive' | 'failed', draining = false) => ({
    name,
    state,
    bootId: name,
    startedAt: 0,
    address: '',
    url: '',
    meta: { version: '1', sessions: 1, load: 0, draining },
  })
  const local = member('node-1', 'alive')
  t.equal(nodeStatus({ local, members: [local] }, 443), 'Serving on port 443 with 1 session.')
  const drained = member('node-1', 'alive', true)
  t.equal(
    nodeStatus({ local: drained, members: [drained, member('node-2', 'failed')] }, 443),
    'Serving on port 443 with 1 session; draining: gets no new sessions; 2 nodes; unreachable: node-2.',
  )
})
