import { existsSync } from 'node:fs'
import { rm, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import t from 'tap'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'
import { SLOW_SAVE } from './slow-save.ts'

const STOP_TIMEOUT_SECONDS = 5

t.test('sessions of RStudio stop and start again', async (t) => {
  const settings = [`sessions.stop_timeout_seconds=${STOP_TIMEOUT_SECONDS}`]
  const world = await rstudioUser(t, settings)
  const { account, atelier, user, start, stop, startAgain, write, configure, screenshot } = world
  await write({ 'project/a.Rproj': 'Version: 1.0\n' })
  const folder = join(account.home, 'project')
  const { session, rstudio, page, state } = await start({ folder, name: 'first' })
  const savedMegabytes = async () =>
    Number(
      /saving its workspace: (\d+) MB/.exec((await user.session(session.id)).reason ?? '')?.[1] ??
        0,
    )
  // The copy of the command `atelier` names the variable of the token.
  const savedWith = (text: string) =>
    execa('grep', ['-rlF', '--exclude-dir=commands', text, account.home], { reject: false }).then(
      ({ stdout }) => stdout,
    )

  await t.test('two sessions in one project keep their own variables and text', async (t) => {
    await rstudio.value('x <- "first"; Sys.setenv(MINE = "kept")')
    await rstudio.draft('# draft of the first')
    await until(() => savedWith('draft of the first'))
    const second = await start({ folder })
    t.equal(await second.rstudio.value('exists("x")'), 'FALSE')
    t.equal(await second.page.getByText(/abnormally|draft of the first/).count(), 0)
    await second.rstudio.value('x <- "second"')
    await stop(session)
    await stop(second.session)
    await startAgain(second.session)
    t.equal(await second.rstudio.value('x'), 'second')
    await stop(second.session)
    await second.page.close()
    t.equal((await stat(state)).mode & 0o777, 0o700)
    t.equal(await savedWith('ATELIER_TOKEN'), '')
  })

  await t.test(
    "a tab saves what was typed while stopped, and R has this run's variables",
    async (t) => {
      await rstudio.append(', continued')
      await page.getByRole('button', { name: 'Start again' }).click()
      await user.untilState(session.id, 'Active')
      await until(() => savedWith('draft of the first, continued'))
      await page.reload()
      await rstudio.untilReady()
      await rstudio.editor.getByText('draft of the first, continued').waitFor()
      t.equal(await rstudio.value('c(x, Sys.getenv("MINE"))'), 'first kept ')
      t.equal(await rstudio.value('system("atelier session list")'), '0')
    },
  )

  await t.test('a stop waits for a slow save, also across a restart of the node', async (t) => {
    await rstudio.value(`x <- "slow"; ${SLOW_SAVE}`)
    await rstudio.enter('Sys.sleep(1000)')
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await rstudio.message('R is saving its workspace').waitFor()
    await screenshot(page, 'rstudio-saving')
    await atelier.kill('node')
    // R writes at most 5 MB in a second.
    await until(async () => (await savedMegabytes().catch(() => 0)) > 5 * 4 * STOP_TIMEOUT_SECONDS)
    await write({ finish: '' })
    t.equal((await user.untilState(session.id, 'Stopped')).reason, 'Stopped by its owner.')
    await startAgain(session)
    t.equal(await rstudio.value('x'), 'slow')
    t.notMatch(await rstudio.output(), 'bin/rsession', 'the console shows no backtrace')
  })

  await t.test('a kill during a save keeps the previous one, and both pages say so', async (t) => {
    await rm(join(account.home, 'finish'))
    await rstudio.value(`x <- "lost"; ${SLOW_SAVE}`)
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await until(savedMegabytes)
    t.match(await stop(session, '?force=true'), 'R could not save its workspace.')
    await startAgain(session)
    await rstudio.message(/could not save its workspace.* was restored\./).waitFor()
    // RStudio also reports a crash, as soon as any request has started R.
    await page.addLocatorHandler(page.getByRole('button', { name: 'OK' }), (ok) => ok.click())
    await screenshot(page, 'rstudio-lost')
    await page.getByRole('button', { name: 'Close', exact: true }).click()
    t.equal(await rstudio.value('x'), 'slow')
  })

  await t.test('the stop sign disappears after a restart during a command', async (t) => {
    const stopSign = page.getByRole('button', { name: 'Interrupt R' }).first()
    await rstudio.enter('Sys.sleep(1000)')
    await stopSign.waitFor()
    await stop(session)
    await startAgain(session)
    await stopSign.waitFor({ state: 'hidden' })
    t.equal(await rstudio.value('x'), 'slow')
  })

  await t.test('a waiting R is busy, and an open terminal is not', async (t) => {
    await rstudio.inTerminal('true')
    await rstudio.enter('Sys.sleep(1000)')
    const unused = await user.start('rstudio')
    await configure('[sessions]\nidle_after_seconds = 2\nstop_idle_after_seconds = 900\n')
    for (let round = 0; round < 3; round++) {
      await user.fetch(unused.url)
      await user.untilState(unused.id, 'Active')
      await user.untilState(unused.id, 'Idle')
    }
    t.equal((await user.session(session.id)).state, 'Active')
    await rstudio.interrupt()
    await rstudio.show('Terminal')
    const { lastUsedAt } = await user.untilState(session.id, 'Idle')
    await rstudio.message(/Atelier stops this session at .*unless you use it/).waitFor()
    // A terminal would send its next sign of life within ten seconds.
    await delay(11_000)
    // On a busy machine a probe may time out, and the session then counts as active for a moment.
    t.has(await user.untilState(session.id, 'Idle'), { lastUsedAt })
    await page.getByRole('button', { name: 'Keep for 8 hours' }).click()
    await until(async () => (await user.session(session.id)).keepUntil)
    await configure('')
    await stop(unused)
  })

  await t.test(
    'a workspace in the standard folder, as released versions left it, is taken over',
    async (t) => {
      await rstudio.value('x <- "released"')
      await stop(session)
      const standard = join(account.home, '.local/share/rstudio')
      const old = `ATELIER_DIRECTORY="/gone"\nPATH="/gone/bin"\nOLD_SESSION="/s/${session.id}/"`
      const script = `find . -maxdepth 1 -type l -delete && cp -a . "$1" && rm -r "$PWD" && cd "$1"/sessions/active/*/suspended-session-data && echo "$2" >>environment_vars`
      await execa('sh', ['-c', script, 'sh', standard, old], { cwd: state })
      const opened = await RStudioPage.open(page, user, await startAgain(session))
      t.equal(await opened.value('x'), 'released')
      t.equal(await opened.value('system("atelier session list")'), '0')
    },
  )

  await t.test('removing a session asks first, and moves its state away', async (t) => {
    await stop(session)
    await page.goto(user.address)
    await page.getByRole('button', { name: 'More actions for first' }).click()
    await page.getByRole('menuitem', { name: 'Remove…' }).click()
    const question = page.getByRole('dialog', { name: 'Remove first?' })
    await question.getByText('The session goes to the bin').waitFor()
    await screenshot(page, 'rstudio-remove')
    t.ok(existsSync(state))
    await question.getByRole('button', { name: 'Remove' }).click()
    await until(() => !existsSync(state))
  })

  await t.test('a full disk costs only the new save, and stops the next start', async (t) => {
    const states = dirname(state)
    await execa('mount', [
      '-t',
      'tmpfs',
      '-o',
      `size=30m,uid=${account.uid}`,
      'atelier-test',
      states,
    ])
    t.teardown(() => execa('umount', ['--lazy', states]))
    const small = await start()
    await small.rstudio.value('x <- "kept"')
    await stop(small.session)
    await startAgain(small.session)
    await small.rstudio.value('x <- "lost"')
    const fill = () =>
      writeFile(join(states, 'fill'), Buffer.alloc(40e6), { flag: 'a' }).catch(() => {})
    await fill()
    t.match(await stop(small.session), 'R could not save its workspace.')
    // The next start backs this file up, so it needs more room than old logs and exiting processes can still free.
    await rm(join(states, 'fill'))
    const saves = await execa('find', [states, '-name', 'suspended-session-data'])
    await writeFile(join(saves.stdout, 'large'), Buffer.alloc(5e6))
    await fill()
    await user.request('POST', `/api/v1/sessions/${small.session.id}/restart`)
    t.match((await user.untilState(small.session.id, 'Failed')).logTail, 'delete some files')
    await rm(join(states, 'fill'))
    await startAgain(small.session)
    t.equal(await small.rstudio.value('x'), 'kept')
    await stop(small.session)
    await small.page.close()
  })
})
