import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { chmod, mkdtemp, rmdir } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'

/** An R with renv, which test/runner/preparations.ts installs. */
const R = join(TEST_CACHE, 'renv')

t.test('a team works in RStudio, on a small disk of its own', async (t) => {
  const top = await mkdtemp('/var/tmp/teams-')
  await execa('mount', ['-t', 'tmpfs', '-o', 'size=32m,mode=755', 'tmpfs', top])
  t.teardown(() => execa('umount', ['--lazy', top]).then(() => rmdir(top)))
  const TEAM = `${top}/teams/lab`
  const STUDY = `${TEAM}/study`
  const atelier = await startTestAtelier(t, [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    `teams.directory="${top}/teams"`,
  ])
  const browser = await openBrowser(t)
  const { page, screenshot } = browser
  t.afterEach(async (t) => {
    if (!t.passing()) await browser.showFailure(t.name)
  })

  async function person() {
    const account = await makeAccount(t)
    const { home, uid, gid } = account
    await chmod(home, 0o700)
    const env = { HOME: home, PATH: `${R}/bin:/usr/bin:/bin` }
    const asUser = execa({ uid, gid, cwd: home, env, extendEnv: false })
    const sh = async (script: string) =>
      (await asUser('sh', ['-ec', `umask 022; ${script}`])).stdout
    await sh(`echo 'PATH=${env.PATH}' >>.profile; mkdir -p .config/rstudio .cache/R/renv repository/src/contrib
      touch repository/src/contrib/PACKAGES
      echo RENV_CONFIG_REPOS_OVERRIDE=file://${home}/repository >.Renviron
      echo '{"save_workspace":"never"}' >.config/rstudio/rstudio-prefs.json`)
    const user = await signInByPassword(atelier.address, account)
    const openStudy = async () => {
      await page.goto('about:blank')
      await browser.signIn(user)
      return RStudioPage.open(page, user, await user.start('rstudio', 'Active', { folder: STUDY }))
    }
    return { ...account, user, sh, openStudy }
  }

  const [ada, ben, reader] = [await person(), await person(), await person()]
  const acl = `u::rwx,u:${ada.name}:rwx,u:${ben.name}:rwx,u:${reader.name}:r-x,g::---,m::rwx,o::---`
  await execa('sh', [
    '-ec',
    `mkdir -p ${TEAM}; touch ${top}/teams/.atelier-teams; chown -R daemon: ${top}/teams
    setfacl -m ${acl} ${TEAM}; setfacl -d -m ${acl} ${TEAM}`,
  ])
  await ada.sh(`mkdir ${STUDY}; cd ${STUDY}; echo 'Version: 1.0' >study.Rproj; echo 'of_study <- 1' >.Rprofile
    for i in $(seq 400); do echo "x$i <- 1"; done >long.R`)
  const trust = () => page.getByRole('button', { name: 'Trust folder' }).click()

  await t.test("a reader works in the project's folder, without an error", async (t) => {
    const first = await reader.openStudy()
    await Promise.all([page.waitForResponse(/execute_r_code/), trust()])
    t.equal(await first.value('exists("of_study")'), 'FALSE')
    t.equal(await page.getByRole('alertdialog').count(), 0)
    const second = await reader.openStudy()
    t.equal(await second.value('paste(basename(getwd()), exists("of_study"))'), 'study TRUE')
    t.equal(await page.getByRole('alertdialog').count(), 0)
  })

  const rstudio = await ada.openStudy()
  await Promise.all([page.waitForEvent('load'), trust()])
  await rstudio.untilReady()

  await t.test('a colleague can change uploads, also those from an archive', async (t) => {
    await ada.sh(
      'mkdir -p raw/inner; echo 1 | tee data.csv >raw/inner/a.csv; python3 -m zipfile -c raw.zip raw',
    )
    for (const name of ['data.csv', 'raw.zip']) {
      await page.locator('#rstudio_tb_uploadfile').click()
      const dialog = page.getByRole('dialog', { name: 'Upload Files' })
      await dialog.locator('input[type=file]').setInputFiles(join(ada.home, name))
      await Promise.all([
        page.waitForResponse(/complete_upload/),
        dialog.getByRole('button', { name: 'OK' }).click(),
      ])
    }
    const change = `cd ${STUDY}; echo 2 | tee -a data.csv raw/inner/a.csv raw/inner/new raw/new`
    await t.resolves(ben.sh(change))
    await t.rejects(reader.sh(`echo 3 >>${STUDY}/data.csv`))
  })

  await t.test(
    'on a full disk, pages warn, and a save fails visibly and changes nothing',
    async (t) => {
      const script = () => readFileSync(`${STUDY}/long.R`, 'utf8')
      const before = script()
      await rstudio.enter('file.edit("long.R")')
      await rstudio.editor.waitFor()
      await ben.sh(`cat /dev/zero >${TEAM}/big || :`)

      const files = await browser.context.newPage()
      await until(async () =>
        JSON.stringify((await ada.user.request('GET', '/api/v1/files/disk')).body).includes(
          'folder lab',
        ),
      )
      await files.goto(`${atelier.address}/files?path=${ada.home}/teams/lab`)
      const complete = () => files.getByText(/This folder: 0 \w+ free on its disk/).waitFor()
      await checkPage(t, { page: files, screenshot, name: 'disk-team', complete })
      await files.close()
      await rstudio.message('The disk of the team folder lab is full.').waitFor()

      const comment = `# ${'long '.repeat(100)}é`
      await rstudio.editor.click()
      await page.keyboard.press('Control+End')
      await page.keyboard.insertText(comment)
      await page.keyboard.press('Control+s')
      const error = page.getByRole('alertdialog').filter({ hasText: 'the file was not changed' })
      await error.waitFor()
      await screenshot(page, 'rstudio-full-disk')
      await error.getByRole('button', { name: 'OK' }).click()
      t.equal(script(), before)
      const tab = page.locator('.rstudio_source_panel .gwt-TabLayoutPanelTab-selected')
      t.match(await tab.innerText(), '*', 'the script shows as unsaved')

      await ben.sh(`rm ${TEAM}/big`)
      await rstudio.editor.click()
      await page.keyboard.press('Control+s')
      await until(async () => !(await tab.innerText()).includes('*'))
      t.equal(script().trim(), before + comment)
      t.strictSame(
        readdirSync(STUDY).filter((name) => name.startsWith('.atelier')),
        [],
      )
    },
  )

  await t.test('colleagues use and update the packages that renv has installed', async (t) => {
    const publish = (version: string) => `mkdir tiny; touch tiny/NAMESPACE
      printf 'Package: tiny\nVersion: ${version}\nRepository: CRAN\n' >tiny/DESCRIPTION
      tar czf repository/src/contrib/tiny_${version}.tar.gz tiny
      Rscript -e 'tools::write_PACKAGES("repository/src/contrib")'`
    const install = 'renv::install("tiny", prompt = FALSE)'
    const version = `cd ${STUDY}; Rscript -e 'library(tiny); cat("tiny", format(packageVersion("tiny")))'`
    await Promise.all([ada.sh(publish('1.0')), ben.sh(publish('2.0'))])
    await rstudio.value(`try({renv::init(bare = TRUE, restart = FALSE); ${install}}); 1`)
    t.match(await reader.sh(version), /tiny 1\.0$/)

    await ben.sh(`echo '${install}; file.create("~/updated")' >update.R`)
    await ben.user.request('POST', '/api/v1/jobs', {
      script: `${ben.home}/update.R`,
      workingDirectory: STUDY,
    })
    await until(() => existsSync(`${ben.home}/updated`))
    t.match(await ada.sh(version), /tiny 2\.0$/)
  })
})
