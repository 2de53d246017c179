import { existsSync } from 'node:fs'
import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { IDES_WITH_R } from '../rstudio/rstudio-user.ts'
import { debian13, runScript, startScript } from './server.ts'

const STOP_SECONDS = 15

const { host, run, signIn } = await debian13(t, {
  users: ['ann', 'bob'],
  settings: `ides.directory = "${IDES_WITH_R}"\n[limits.bob]\nmemory_mib = 400\ncpus = 0.5`,
  shown: { [IDES_WITH_R]: IDES_WITH_R },
})
const ann = await signIn('ann')

await t.test('processes that the user’s systemd moves return to their job', async (t) => {
  const leave = `tmux -L $$ new-session -d 'exec sleep 1001'
    systemd-run --user --scope --quiet sleep 1002 &
    sleep 1000`
  const cgroups = (ids: string) =>
    run(
      `for id in ${ids}; do pgrep -xf "(/usr/bin/)?sleep $id" | sed 's|.*|/proc/&/cgroup|' | xargs -r cat; done`,
    )
  const areAll = async (ids: string, place: RegExp) =>
    (await cgroups(ids)).split('\n').filter((line) => place.test(line)).length === 2

  const plain = leave.replaceAll('sleep 100', 'sleep 200')
  await run('systemd-run --uid=ann -p PAMName=login bash -c "$(cat)"', plain.replace('$$', 'plain'))
  await until(() => areAll('2001 2002', /user@\d+\.service/))

  const job = await startScript(run, ann, leave)
  const scopes = `journalctl _UID=$(id -u ann) | grep -c 'Started .*[.]scope' || :`
  await until(async () => (await run(scopes)) === '4')
  await until(() => areAll('1001 1002', /atelier-jobs-/))
  t.ok(await areAll('2001 2002', /user@\d+\.service/), 'those of a plain login stay')
  await ann.request('POST', `/api/v1/jobs/${job.id}/stop`)
  await job.ended()
  t.equal(await cgroups('1001 1002'), '')
})

await t.test('a job has a private TMPDIR on disk, which ends with it', async (t) => {
  t.equal(await run('stat -f -c %T /tmp'), 'tmpfs')
  const { output } = await runScript(
    run,
    ann,
    'mkdir -m 500 "$(mktemp -d)/closed"; echo "$TMPDIR $(stat -c "%U %a" "$TMPDIR")"',
  )
  t.match(output, /^\/var\/tmp\/atelier-tmp-\w+ ann 700\n$/)
  await until(() => !existsSync(`${host.root}${output.split(' ')[0]}`))
})

await t.test('systemd’s cleaning spares a TMPDIR until the next boot', async (t) => {
  await run(`mkdir /var/tmp/atelier-tmp-a /var/tmp/other; touch /var/tmp/atelier-tmp-a/old /var/tmp/other/old
    echo 'q /var/tmp 1777 root root 0' > /etc/tmpfiles.d/tmp.conf`)
  t.equal(
    await run('systemd-tmpfiles --clean --prefix=/var/tmp 2>&1; ls /var/tmp/[ao]*/old'),
    '/var/tmp/atelier-tmp-a/old',
  )
  await run('rm /etc/tmpfiles.d/tmp.conf; systemd-tmpfiles --remove --boot atelier.conf')
  t.notOk(existsSync(`${host.root}/var/tmp/atelier-tmp-a`))
})

await t.test('without controllers, doctor and session say that limits do not hold', async (t) => {
  const said = /cannot enforce its limits .* processors are not limited and memory is limited only/
  t.match(await host.run('atelier doctor --only limits'), { code: 1, stdout: /cannot enforce/ })
  const bob = await signIn('bob')
  const { id } = await bob.start('ssh')
  t.match(await until(async () => (await bob.session(id)).reason ?? undefined), said)
  await bob.request('DELETE', `/api/v1/sessions/${id}`)
})

await t.test('a shutdown waits while R saves its workspace, also without a node', async (t) => {
  await run(`mkdir /etc/systemd/system/atelier-sessions.service.d
    printf '[Service]\\nTimeoutStopSec=${STOP_SECONDS}\\n' > /etc/systemd/system/atelier-sessions.service.d/short.conf
    systemctl daemon-reload
    ln -s ${IDES_WITH_R}/rstudio/r-4.5/bin/R /usr/bin/R`)
  const browser = await openBrowser(t)
  await browser.signIn(ann)
  const session = await ann.start('rstudio')
  const open = async () => RStudioPage.open(await browser.context.newPage(), ann, session)
  const before = await open()
  // Takes longer than systemd waits for the unit's command and then for its processes.
  const writes = `for (i in 1:${3 * STOP_SECONDS}) { cat("x", file = file, append = TRUE); Sys.sleep(1) }`
  await before.value(
    `x <- Sys.getenv("TMPDIR"); trace(save, print = FALSE, quote(if (grepl("environmentTmp", file)) ${writes}))`,
  )
  await before.page.close()

  await host.run('systemctl stop atelier.socket atelier; systemctl poweroff')
  await until(() => !existsSync(host.root))
  await host.kill()
  await host.boot()
  await until(async () => 'resumed' in (await ann.session(session.id).catch(() => ({}))))
  const after = await open()
  t.equal(await after.value('dir.exists(x)'), 'FALSE', 'R has its variable')
  t.equal(await after.value('dir.exists(Sys.getenv("TMPDIR"))'), 'TRUE', 'and this run’s TMPDIR')
})
