// Real reboots of servers with systemd, while a user works in open tabs.
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import { DOES_NOT_FIT } from '../../../src/jobs/job-sentences.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { rebootingSite } from './rebooting-site.ts'
import { workingUser } from './working-user.ts'

const TICK_MS = 20_000

const site = await rebootingSite(t)
const { ada, on } = site
const user = await workingUser(t, site)
const { sessions, rstudio, lab, code, page, screenshot } = user
const drain = (node: string, more: string) =>
  on('node-1', `atelier node drain ${node} --user ada ${more}`)
const ofBob = async <T>(what: string) =>
  (JSON.parse(await on('node-1', `atelier ${what} --user bob --json`)) as { items: T[] }).items
const deadlineOf = async (node: string) => {
  const { body } = await ada.request<{ items?: NodeJson[] }>('GET', '/api/v1/nodes')
  return body.items?.find(({ name }) => name === node)?.deadline?.at
}
const runsOfBob = () => ofBob<JobJson>('job list --limit 200')

await on('node-1', `echo true > /home/bob/tick.sh`)
await on('node-1', `atelier schedule create --user bob --cron '*/20 * * * * *' /home/bob/tick.sh`)

await t.test('the affected users are told, and can move a session', async (t) => {
  await user.openTerminal('true')
  await rstudio.value('moved <- 7')
  const listed = await drain('node-2', '--deadline 3d --reason "New kernel"')
  t.match(listed, new RegExp(`draining .*${sessions.rstudio.id} +ada +rstudio.*Deadline: `, 's'))
  const announced = /This session stops on \w+day.* for maintenance \(New kernel\)/
  for (const tab of [rstudio.page, lab, code]) await tab.getByText(announced).first().waitFor()
  await screenshot(lab, 'maintenance-jupyter')
  await screenshot(rstudio.page, 'maintenance-rstudio')
  await screenshot(code, 'maintenance-vscode')
  await user.untilTerminal(/stops in 71 hours \d+ minutes? for maintenance \(New kernel\)/)
  t.match(
    await on('node-1', 'atelier session list --user ada'),
    /Stops for maintenance at \S+ \(New kernel\)/,
  )

  await rstudio.page.getByRole('button', { name: 'Move now' }).click()
  await rstudio.message('This session was restarted for maintenance.').waitFor()
  t.equal(await rstudio.value('moved'), '7')
  const moved = await user.read(sessions.rstudio)
  t.strictSame([moved.node, moved.maintenance], ['node-1', undefined])

  await page.goto(ada.address)
  await page.getByRole('button', { name: 'Move now: vscode' }).waitFor()
  await screenshot(page, 'maintenance-home')
  const admin = await user.context.newPage()
  await admin.goto(`${ada.address}/cluster`)
  await admin.getByRole('button', { name: '3 sessions of node-2' }).click()
  await admin.getByRole('button', { name: 'Deadline of node-2' }).click()
  await admin.getByLabel('Reason').fill('New disks')
  await screenshot(admin, 'maintenance-nodes')
  await admin.getByRole('button', { name: 'Save' }).click()
  await page
    .getByText(/Stops for maintenance at .*: New disks/)
    .first()
    .waitFor()
  await admin.close()

  await drain('node-2', '--deadline 29m')
  await lab.getByText(/This session stops within 30 minutes/).waitFor()
  await user.untilTerminal(/stops in 2\d minutes/)
  await on('node-1', 'atelier node undrain node-2 --user ada')
  await page.getByText('Stops for maintenance').first().waitFor({ state: 'detached' })
  await lab
    .getByText(/This session stops/)
    .first()
    .waitFor({ state: 'detached' })
  await until(async () =>
    /drainNode.*New kernel|New kernel.*drainNode/.test(await on('node-1', 'atelier audit export')),
  )
})

await t.test('the loop of the manual reboots both servers, and nothing is lost', async (t) => {
  const check = await user.work('cluster')
  const runsOfAda = async () => {
    const sql = 'select sum(epoch) from atelier.sessions'
    return Number(await on('node-1', `cd / && runuser -u postgres -- psql -At atelier -c '${sql}'`))
  }
  const before = await runsOfAda()
  // node-1 is the only entrance, and a tab that is loading when it stops needs a reload. So its updates last until all tabs are back.
  const hook = 'APT::Update::Pre-Invoke { "until [ -e /run/tabs-back ]; do sleep 1; done"; };'
  await on('node-1', 'cat > /etc/apt/apt.conf.d/slow-updates', hook)
  const setPace = async () => {
    for (const node of ['node-2', 'node-1']) {
      await until(async () => (await deadlineOf(node)) !== undefined)
      if (node === 'node-1')
        await rstudio.message(/maintenance interrupts all connections/).waitFor()
      await drain(node, '--deadline 0.1m')
    }
    for (const session of Object.values(sessions)) {
      await until(async () => {
        const { node, state } = await user.read(session)
        return node === 'node-2' && state === 'Active'
      })
    }
    await user.untilBack()
    await on('node-1', 'touch /run/tabs-back')
  }
  await Promise.all([site.patch(), setPace()])
  t.strictSame(site.reboots, ['node-2', 'node-1'])
  const { sessions: after, stopped } = await check(t)
  t.equal((await runsOfAda()) - before, after.length, 'each session has started again only once')
  t.match(stopped.reason, /^Stopped for maintenance of the server node-\d \(Updates\)/)
  t.ok(
    after.every(({ node }) => node === 'node-2'),
    'sessions are on the server that was patched first',
  )
  const ticks = (await runsOfBob()).map(({ tick }) => tick)
  t.equal(new Set(ticks).size, ticks.length, 'no tick ran twice')
})

await t.test('node-2 leaves, also if a node is killed while its sessions stop', async (t) => {
  await drain('node-2', '--deadline now')
  await until(async () => (await user.read(sessions.jupyter)).maintenance === undefined)
  await on('node-2', 'systemctl kill --kill-whom=main --signal=KILL atelier.service')
  await drain('node-2', '--wait')
  await on('node-2', 'systemctl disable --now atelier.socket atelier atelier-launcher')
  await on('node-1', 'atelier node remove node-2 --user ada')
  for (const { id } of Object.values(sessions)) {
    t.equal((await ada.untilState(id, 'Active')).node, 'node-1')
  }
  await on(
    'node-1',
    `sed -i 's/^enabled = true/enabled = false/; /^mode = /d; /^node = /d' /etc/atelier/atelier.toml && systemctl restart atelier`,
  )
  await user.untilBack()
  t.equal(await rstudio.value('cluster'), '1')
})

await t.test(
  'a single server reboots, and its waiting jobs and its schedule catch up',
  async (t) => {
    await drain('node-1', '--deadline 1h')
    const long = await submit(ada, {
      script: '/home/ada/short.sh',
      args: ['long'],
      options: { timeLimitSeconds: 7200 },
    })
    await untilJob(ada, long.id, { reason: DOES_NOT_FIT }, WAIT_LIMIT_MS)
    const late = await ada.start('ssh')
    t.match(await user.read(late), { node: 'node-1', maintenance: { canMove: false } })
    await ada.request('DELETE', `/api/v1/sessions/${late.id}`)
    const check = await user.work('single')

    await drain('node-1', '--deadline now --wait')
    const closedAt = Date.parse((await deadlineOf('node-1')) ?? '')
    await site.reboot('node-1')
    await until(() => Date.now() > closedAt + 4 * TICK_MS)
    await until(() =>
      ada.fetch('/ready').then(
        ({ ok }) => ok,
        () => false,
      ),
    )
    t.match(await user.read(sessions.rstudio), { state: 'Stopped', willResume: true })
    await screenshot(lab, 'maintenance-jupyter-waiting')
    const openedAt = Date.now()
    await on('node-1', 'atelier node undrain node-1 --user ada')

    const { waited } = await check(t)
    t.ok(Date.parse(waited.startedAt ?? '') >= openedAt, 'the job has waited for the undrain')
    await untilJob(ada, long.id, { state: 'Finished' }, WAIT_LIMIT_MS)
    const runs = (await runsOfBob()).filter(
      ({ createdAt }) => Date.parse(createdAt) > closedAt + 1000,
    )
    const made = Math.min(...runs.map(({ createdAt }) => Date.parse(createdAt)))
    t.ok(made >= openedAt, 'the schedule has waited')
    t.equal(runs.filter(({ tick }) => Date.parse(tick ?? '') <= made).length, 1, 'and made up once')
    t.equal(
      (await ada.session(late.id)).state,
      'Stopped',
      'a session that its owner stopped stays so',
    )
  },
)

await t.test('after an unannounced reboot, the sessions come back too', async (t) => {
  const check = await user.work('unannounced')
  await site.reboot('node-1')
  const { stopped } = await check(t)
  t.match(stopped.reason, 'The server restarted')
})
