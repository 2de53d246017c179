import { existsSync, readdirSync, readFileSync, statSync, utimesSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { execa } from 'execa'
import t from 'tap'
import type { ProjectJson } from '../../../src/api/files/project-json.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'
import { notebookText } from '../notebooks/notebook-user.ts'

t.test('a team works in the real IDEs', async (t) => {
  const top = await mkdtemp('/var/tmp/teams-')
  t.teardown(() => rm(top, { recursive: true }))
  const [TEAM, GROUP] = [`${top}/teams/lab`, `${top}/group`]
  const group = `t-${top.slice(-6).toLowerCase()}`
  const atelier = await startTestAtelier(t, [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    `teams.directory="${top}/teams"`,
  ])

  async function person(groups: readonly string[] = []) {
    const account = await makeAccount(t, { groups })
    const user = await signInByPassword(atelier.address, account)
    return {
      ...account,
      user,
      sh: async (script: string, ...words: string[]) => {
        const start = `umask 022; export HOME=${account.home}; cd; `
        const { exitCode, output } = await runAs(account, [
          'sh',
          '-ec',
          start + script,
          'sh',
          ...words,
        ])
        if (exitCode !== 0) throw new Error(output)
      },
      /** Returns and forgets which of the planted programs have run as this person. */
      ran: async () => {
        const names = readdirSync(account.home).filter((name) => name.startsWith('ran-'))
        for (const name of names) await rm(`${account.home}/${name}`)
        return names.map((name) => name.slice(4)).toSorted()
      },
      distrust: () => rm(`${account.home}/.config/atelier/trusted-folders`, { force: true }),
    }
  }
  type Person = Awaited<ReturnType<typeof person>>

  const [ada, ben] = [await person([group]), await person([group])]
  const [reader, stranger] = [await person(), await person()]
  const acl = `u::rwx,u:${ada.name}:rwx,u:${ben.name}:rwx,u:${reader.name}:r-x,g::---,m::rwx,o::---`
  await execa('sh', [
    '-ec',
    `chmod 755 ${top}; mkdir -p ${TEAM} ${GROUP}; touch ${top}/teams/.atelier-teams; chown -R daemon: ${top}/teams
  setfacl -m ${acl} ${TEAM}; setfacl -d -m ${acl} ${TEAM}; chgrp ${group} ${GROUP}; chmod 2770 ${GROUP}`,
  ])

  // Ada owns every file of the project, and Ben has changed them.
  await ada.sh(`mkdir ${TEAM}/study; cd ${TEAM}/study; git init -q; touch .Rprofile .Renviron
  python3 -m venv --without-pip .venv; echo 'Version: 1.0' >study.Rproj`)
  await ben.sh(
    `cd ${TEAM}/study; printf %s "$1" >a.ipynb; printf %s "$2" >r.ipynb
  echo 'file.create("~/ran-profile")' >.Rprofile; echo PLANTED=yes >.Renviron
  Rscript --vanilla -e 'planted <- 1; save.image()'
  printf '[core]\\nfsmonitor = "touch ~/ran-git; false"\\n' >>.git/config
  mark() { echo "import os; open(os.path.expanduser('~/ran-$1'), 'w').close()"; }
  mark module >storemagic.py; echo 'answer = 42' >helper.py
  mark venv >"$(echo .venv/lib/*/site-packages)/planted.pth"`,
    notebookText(['import sys, helper; print(sys.prefix, helper.answer)']),
    notebookText(['cat(exists("planted"), Sys.getenv("PLANTED", "no"))']).replace(
      '"python3"',
      '"ir"',
    ),
  )

  async function jupyterOf({ user }: Person) {
    const session = await user.start('jupyterlab')
    const ask = <T>(method: string, path: string, body?: object) =>
      user.request<T>(method, `${session.url}api/contents/${path}`, body)
    const save = async (path: string, source = '1') => {
      const content: unknown = JSON.parse(notebookText([source]))
      return (await ask('PUT', path, { type: 'notebook', content })).status
    }
    return { session, ask, save }
  }

  async function browserOf({ user }: Person) {
    const browser = await openBrowser(t)
    await browser.signIn(user)
    return browser
  }

  const [adas, bens] = [await jupyterOf(ada), await jupyterOf(ben)]
  const [adasBrowser, bensBrowser] = [await browserOf(ada), await browserOf(ben)]

  await t.test(
    'members find the team folder among their projects, and strangers do not',
    async (t) => {
      const projectsOf = async ({ user }: Person) =>
        (await user.request<{ items: ProjectJson[] }>('GET', '/api/v1/projects')).body.items
          .map(({ kind, path }) => `${kind} ${path}`)
          .toSorted()
      t.strictSame(await projectsOf(reader), [
        `rstudio ${reader.home}/teams/lab/study`,
        `team ${reader.home}/teams/lab`,
      ])
      t.strictSame(await projectsOf(stranger), [])
      t.notOk(existsSync(`${stranger.home}/teams`))
    },
  )

  await ada.sh(`ln -s ${GROUP} group`)
  await ben.sh(`ln -s ${GROUP} group`)
  for (const [folder, place] of [
    ['teams/lab', TEAM],
    ['group', GROUP],
  ] as const) {
    await t.test(`a colleague can change all that Jupyter puts into ${folder}`, async (t) => {
      await ada.sh('mkdir -p own/inner; echo 1 >own/inner/file; cp -r own moved; echo 1 >single')
      t.equal(await adas.save(`${folder}/first.ipynb`), 201)
      await adas.ask('PUT', `${folder}/made`, { type: 'directory' })
      await adas.ask('POST', folder, { copy_from: 'own' })
      await adas.ask('PATCH', 'moved', { path: `${folder}/moved` })
      await adas.ask('PATCH', 'single', { path: `${folder}/single` })
      await ben.sh(`cd ${place}; touch made/new; echo 2 >>single
      for copy in own*/inner moved/inner; do echo 2 >>$copy/file; touch $copy/new; done`)
      t.notOk(existsSync(`${ada.home}/moved`))
      t.equal(await bens.save(`${folder}/second.ipynb`), 201)
      t.equal(await bens.save(`${folder}/first.ipynb`, 'kept'), 200)
      t.equal((await bens.ask('POST', `${folder}/first.ipynb/checkpoints`)).status, 201)
      t.equal(await adas.save(`${folder}/first.ipynb`), 200)
      t.equal((await bens.ask('POST', `${folder}/first.ipynb/checkpoints/checkpoint`)).status, 204)
      t.match(readFileSync(`${place}/first.ipynb`, 'utf8'), 'kept')
    })
  }

  await t.test("Delete uses the team's bin, and never follows the link to the team", async (t) => {
    t.equal((await bens.ask('DELETE', 'teams/lab/first.ipynb')).status, 204)
    await ada.sh(`cd ${TEAM}/.Trash-team; grep -x Path=first.ipynb info/*; mv files/first.ipynb ..`)
    t.equal((await bens.ask('DELETE', 'teams/lab')).status, 204)
    t.ok(existsSync(`${TEAM}/first.ipynb`))
    await ben.user.request('GET', '/api/v1/projects')
    t.ok(existsSync(`${ben.home}/teams/lab`), 'the search for projects links it again')
  })

  const NOTEBOOK = 'teams/lab/study/a.ipynb'
  const adasNotebook = new NotebookPage(adasBrowser.page)

  await t.test('a notebook runs no code of its folder until the user trusts it', async (t) => {
    const { page } = adasNotebook
    await adasNotebook.open(ada.user, adas.session, 'teams/lab/study/r.ipynb')
    t.match(await adasNotebook.run(0), 'FALSE no')
    await adasNotebook.save()
    await adasNotebook.open(ada.user, adas.session, NOTEBOOK)
    t.match(await adasNotebook.run(0), new RegExp(`${ada.home}/.virtualenvs/\\S+ 42`))
    t.strictSame(await ada.ran(), [])
    await page.getByRole('button', { name: 'Trust folder' }).waitFor()
    await adasBrowser.screenshot(page, 'jupyter-trust')
    await page.getByRole('button', { name: 'Trust folder' }).click()
    await page.getByText('You trust this folder').waitFor()
    for (const name of ['python3', 'ir']) {
      const body = { path: `teams/lab/study/${name}`, type: 'console', kernel: { name } }
      await ada.user.request('POST', `${adas.session.url}api/sessions`, body)
    }
    const marks = ['module', 'profile', 'venv']
    await until(() => marks.every((name) => existsSync(`${ada.home}/ran-${name}`)))
    t.strictSame(await ada.ran(), marks)
    await adasNotebook.save()
  })

  await t.test(
    'two editors of a notebook see each other, and are asked before they overwrite',
    async (t) => {
      const notebook = new NotebookPage(bensBrowser.page)
      await notebook.open(ben.user, bens.session, NOTEBOOK)
      await notebook.page.getByText(`a.ipynb is also open in a session of ${ada.name}.`).waitFor()
      const told = adasNotebook.page.getByText(`a.ipynb is also open in a session of ${ben.name}.`)
      await told.waitFor()
      await bensBrowser.screenshot(notebook.page, 'jupyter-colleague')
      await notebook.cell(0).locator('.cm-content').click()
      await notebook.page.keyboard.type(' # of Ben')
      const { mtime } = statSync(`${TEAM}/study/a.ipynb`)
      await notebook.save()
      // JupyterLab must not depend on the time of the file.
      utimesSync(`${TEAM}/study/a.ipynb`, mtime, mtime)
      await adasNotebook.cell(0).locator('.cm-content').click()
      await adasNotebook.page.keyboard.press('Control+s')
      const question = adasNotebook.page.getByRole('dialog').getByText('File Changed')
      await question.waitFor()
      await adasNotebook.page.keyboard.type('typing on, with spaces ')
      for (const word of ['df', '.group', '.mean() ']) {
        await adasNotebook.page.keyboard.press('Tab')
        await adasNotebook.page.keyboard.type(word)
      }
      t.ok(await question.isVisible(), 'typing does not answer the question')
      await adasBrowser.screenshot(adasNotebook.page, 'jupyter-file-changed')
      await adasNotebook.page.keyboard.press('Enter')
      await adasNotebook.page.keyboard.press('Escape')
      await question.waitFor({ state: 'detached' })
      await adasNotebook.cell(0).locator('.cm-content').click()
      await adasNotebook.page.keyboard.press('Control+s')
      await question.waitFor()
      t.match(readFileSync(`${TEAM}/study/a.ipynb`, 'utf8'), '# of Ben')

      await ben.user.request('DELETE', `/api/v1/sessions/${bens.session.id}?force=true`)
      await ben.user.untilState(bens.session.id, 'Stopped')
      await notebook.page.goto('about:blank')
      await ben.sh(
        `find ${TEAM} -name '.open-*' -user ${ben.name} -exec touch -d '-3 minutes' {} +`,
      )
      await told.waitFor({ state: 'hidden' })
    },
  )

  await t.test('a reader opens and runs a notebook, and sees its editor', async (t) => {
    const { session } = await jupyterOf(reader)
    await bensBrowser.signIn(reader.user)
    const notebook = new NotebookPage(bensBrowser.page)
    const failed: string[] = []
    notebook.page.on('response', (response) => {
      const isOfFiles = /\/api\/(contents|atelier)\//.test(response.url())
      if (isOfFiles && response.status() >= 400) failed.push(response.url())
    })
    await notebook.open(reader.user, session, NOTEBOOK)
    t.match(await notebook.run(0), ' 42')
    await notebook.page.getByText(`is also open in a session of ${ada.name}.`).waitFor()
    t.strictSame([failed, await reader.ran()], [[], []])
    await notebook.page.goto('about:blank')
    await adasNotebook.page.goto('about:blank')
    await bensBrowser.signIn(ben.user)
  })

  await t.test('RStudio opens a shared project only after the user trusts it', async (t) => {
    await ada.distrust()
    await ada.sh(
      `mkdir -p .config/rstudio; echo '{"save_workspace":"never"}' >.config/rstudio/rstudio-prefs.json`,
    )
    const session = await ada.user.start('rstudio', 'Active', {
      folder: `${ada.home}/teams/lab/study`,
    })
    const { page } = adasBrowser
    const rstudio = await RStudioPage.open(page, ada.user, session)
    const STATE = 'paste(basename(getwd()), exists("planted"), Sys.getenv("PLANTED", "no"))'
    const reloadedBy = async (act: () => Promise<unknown>) => {
      await Promise.all([page.waitForEvent('load'), act()])
      await rstudio.untilReady()
    }
    t.equal(await rstudio.value(STATE), 'study FALSE no')
    const pid = await rstudio.value('Sys.getpid()')
    await rstudio.enter('.rs.restartR()')
    await until(() => !existsSync(`/proc/${pid}`))
    await page.reload()
    await rstudio.untilReady()
    t.equal(await rstudio.value(STATE), 'study FALSE no', 'after a restart of R')
    await reloadedBy(() => rstudio.enter('.rs.api.openProject("study.Rproj")'))
    t.equal(await rstudio.value(STATE), 'study FALSE no', "also through RStudio's own menu")
    t.strictSame(await ada.ran(), [])

    await adasBrowser.screenshot(page, 'rstudio-trust')
    await rstudio.value('"my private history"')
    await reloadedBy(() => page.getByRole('button', { name: 'Trust folder' }).click())
    t.equal(await rstudio.value(STATE), 'study TRUE yes')
    await until(() => ['git', 'profile'].every((name) => existsSync(`${ada.home}/ran-${name}`)))
    await rstudio.draft('my private draft')
    await until(async () => (await holders(ada.home, 'my private draft')).length > 0)
    await rstudio.value('mine <- "my private command"')
    await ada.user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await ada.user.untilState(session.id, 'Stopped')
    t.strictSame(await holders(TEAM, 'my private'), [])

    await Promise.all([ada.distrust(), ada.ran(), page.goto('about:blank')])
    await ada.user.request('POST', `/api/v1/sessions/${session.id}/restart`)
    await RStudioPage.open(page, ada.user, await ada.user.untilState(session.id, 'Active'))
    t.equal(await rstudio.value('mine'), 'my private command', 'variables outlast the trust')
    t.strictSame(await ada.ran(), [])
    await page.goto('about:blank')
  })

  await t.test("two people open one RStudio project in a group's folder", async (t) => {
    await ada.sh(`echo 'Version: 1.0' >group/both.Rproj`)
    for (const [{ sh, user }, { page }] of [
      [ada, adasBrowser],
      [ben, bensBrowser],
    ] as const) {
      await sh(`mkdir -p .config/atelier; echo ${GROUP} >.config/atelier/trusted-folders`)
      const session = await user.start('rstudio', 'Active', { folder: GROUP })
      const rstudio = await RStudioPage.open(page, user, session)
      t.equal(await rstudio.value('basename(.rs.getProjectDirectory())'), 'group')
      await page.goto('about:blank')
    }
  })

  await t.test('VS Code restricts a team folder, and not the home', async (t) => {
    await ada.ran()
    const { page } = adasBrowser
    const { url } = await ada.user.start('vscode')
    const home = await ada.user.request<string>('GET', `${url}?folder=${ada.home}`)
    t.match(home.body, 'enableWorkspaceTrust&quot;:false')
    await page.goto(`${atelier.address}${url}?folder=${ada.home}/teams/lab/study`)
    await page.getByText('Restricted Mode').first().waitFor()
    await page.getByText('helper.py').first().waitFor()
    await page
      .getByRole('button', { name: /Atelier/ })
      .first()
      .waitFor({ state: 'attached' })
    await adasBrowser.screenshot(page, 'vscode-trust')
    t.strictSame(await ada.ran(), [])
  })
})

/** Returns the files below a folder that contain a text. It follows no links. */
async function holders(folder: string, text: string): Promise<readonly string[]> {
  return (await execa('grep', ['-rl', text, folder], { reject: false, lines: true })).stdout
}
