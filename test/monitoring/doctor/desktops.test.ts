import t from 'tap'
import { configSchema } from '../../../src/config/schema.ts'
import { judgeDesktops } from '../../../src/monitoring/doctor/server/desktops.ts'

const configWith = (notes: object) =>
  configSchema.parse({ data: { directory: '/d' }, apps: { notes } })

t.test('the doctor names the packages that desktops on this server lack', async (t) => {
  const judge = (more: object) =>
    judgeDesktops(
      configWith({ command: 'a', kind: 'desktop', ...more }),
      (program) => program === 'xauth',
    )
  t.match(JSON.stringify(judge({})), 'install tigervnc-standalone-server dbus-daemon"')
  t.match(JSON.stringify(judge({ fill_window: true })), 'dbus-daemon matchbox-window-manager"')
  t.match(
    JSON.stringify(
      judgeDesktops(configWith({ command: 'a', kind: 'desktop' }), (name) => name !== 'Xtigervnc'),
    ),
    'can show desktops',
  )
  t.throws(() => judge({ clusters: ['Slurm'] }), /No desktop runs on this server/)
})
