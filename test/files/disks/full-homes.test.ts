import { execFileSync } from 'node:child_process'
import t from 'tap'
import { loadConfig } from '../../../src/config/load.ts'
import { homesWarning } from '../../../src/files/disks/disk-warnings.ts'
import { HomeSizes } from '../../../src/files/disks/home-sizes.ts'
import { SetQuotas } from '../../../src/files/disks/set-quotas.ts'
import { warnOfFullHomes } from '../../../src/files/disks/warn-of-full-homes.ts'
import type { QuotaOrder } from '../../../src/launcher/service/user-quotas.ts'
import { userLimits } from '../../../src/placement/limits.ts'
import { silent } from '../../fixtures/silent-log.ts'

const GIB = 2 ** 30
const { signal } = new AbortController()

t.test('a home without a quota has the size that du prints', async (t) => {
  const home = t.testdir({ data: 'x'.repeat(300_000), more: { file: 'y' } })
  const asked: string[] = []
  const sizes = new HomeSizes({
    async runAs(user, script) {
      asked.push(user)
      if (user === 'gone') throw new Error('no such account')
      const env = { HOME: home, PATH: '/usr/bin:/bin' }
      const withoutQuota = `perl() { false; }; timeout() { false; }\n${script}`
      return execFileSync('sh', ['-c', withoutQuota], { env }).toString()
    },
    program: () => undefined,
    log: silent,
  })
  const measuring = sizes.measure(['ann', 'gone'], 0)
  t.equal(sizes.report(['ann', 'gone']).pending, 2)
  await Promise.all([measuring, sizes.measure(['ann'], 0)])
  await sizes.measure(['ann', 'gone'], 60_000)
  t.strictSame(asked, ['ann', 'gone'], 'neither a running nor a recent measurement is repeated')
  sizes.noteDiskUse({ name: '', used: 95, free: 5 })
  await sizes.measure(['ann'], 60_000)
  t.equal(asked.length, 3, 'unless the disk has filled since')
  const { readings, ...others } = sizes.report(['ann', 'gone'])
  const used = Number.parseInt(execFileSync('du', ['-sB1', home]).toString())
  t.strictSame(
    readings.map(({ use }) => use.bytes),
    [{ used, limit: null }],
  )
  t.strictSame(others, { failed: ['gone'], pending: 0 })
})

t.test('administrators get one mail for each step on the way to a full disk', async (t) => {
  const sent: string[] = []
  let free = 0
  const task = warnOfFullHomes({
    isMailOn: () => true,
    warning: async () => homesWarning({ used: 200 * GIB - free, free }, '/home'),
    recipients: async () => ['ada'],
    send: async (user, _occasion, text) => void sent.push(`${user}: ${text.split('.')[0]}`),
  })
  for (const gib of [21, 19, 18, 5, 0, 0]) {
    free = gib * GIB
    await task.run(signal)
  }
  t.strictSame(sent, [
    'ada: The disk of /home has 19,456 MiB left',
    'ada: The disk of /home has 5,120 MiB left',
    'ada: The disk of /home is full',
  ])
  t.equal(
    homesWarning({ used: 9950 * GIB, free: 51 * GIB }, '/home'),
    null,
    'a large disk has time',
  )
})

t.test(
  'only users with disk_mib get a quota: at once, after a reload, and now and then',
  async (t) => {
    const limits = { '@class': { disk_mib: 100 }, bob: { disk_mib: 0 } }
    const config = { ...loadConfig({ settings: [], dataDirectory: '/nowhere' }), limits }
    const owners = ['ann', 'teacher']
    const orders: QuotaOrder[] = []
    let [now, reload] = [0, () => {}]
    const task = new SetQuotas({
      live: { config, onChange: (listener: () => void) => (reload = listener) } as never,
      owners: () => owners,
      limits: { of: async (user) => userLimits(limits, user, user === 'teacher' ? [] : ['class']) },
      launcher: { setQuotas: async (order) => (orders.push(order), []) },
      log: silent,
      now: () => now,
    })
    const [ann, bob] = [
      { user: 'ann', mib: 100 },
      { user: 'bob', mib: 0 },
    ]
    for (const change of [
      () => {},
      () => {},
      () => owners.push('bob'),
      () => reload(),
      () => (now += 600_000),
    ]) {
      change()
      await task.run(signal)
    }
    t.strictSame(orders, [[ann], [bob], [ann, bob], [ann, bob]])
  },
)
