import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { untilJob } from '../../fixtures/jobs/jobs.ts'
import type { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'

const FIT = `set.seed(1); d <- data.frame(a = gl(2, 10), b = gl(2, 5, 20), y = rnorm(20))[-(1:3), ]
p <- drop1(lm(y ~ a * b, d), . ~ ., test = "F")["a", "Pr(>F)"]
writeLines(paste(round(p, 4), basename(getwd()), getOption("profile"), Sys.getenv("DATA")), "~/result")
`

t.test('"Run as Job" computes what "Source" does', async (t) => {
  const { account, context, user, start, write } = await rstudioUser(t)
  await write({
    '.Rprofile': 'options(profile = "home")\n',
    'plain/.Rprofile': 'options(profile = "plain")\n',
    'study/study.Rproj': 'Version: 1.0\n',
    'study/.Rprofile':
      'source("renv/activate.R")\noptions(contrasts = c("contr.sum", "contr.poly"))\n',
    'study/.Renviron': 'DATA=2\n',
    'study/renv/activate.R': 'options(profile = "study")\n',
    'study/scripts/fit.R': FIT,
  })
  const takeResult = async () => {
    const file = join(account.home, 'result')
    const text = await until(() => readFile(file, 'utf8').catch(() => ''))
    await rm(file)
    return text.trim()
  }
  const compare = async (rstudio: RStudioPage, what: string) => {
    await rstudio.enter('file.edit("~/study/scripts/fit.R")')
    await rstudio.editor.getByText('drop1').waitFor()
    await rstudio.editor.click()
    await rstudio.page.keyboard.press('Control+Shift+S')
    const sourced = await takeResult()
    const [answer] = await Promise.all([
      rstudio.page.waitForResponse('**/api/v1/jobs'),
      rstudio.page.getByRole('button', { name: 'Run as Job' }).click(),
    ])
    t.equal((answer.request().postDataJSON() as { textBase64?: string }).textBase64, btoa(FIT))
    await untilJob(user, ((await answer.json()) as { id: string }).id, { exitCode: 0 })
    t.equal(await takeResult(), sourced, `${what}: ${sourced}`)
    return sourced
  }

  const inProject = (await start({ folder: join(account.home, 'study') })).rstudio
  t.equal(await compare(inProject, 'in a project'), '0.5688 study study 2')
  await inProject.value('setwd("scripts")')
  t.equal(await compare(inProject, 'after setwd()'), '0.5688 scripts study 2')
  await inProject.page.close()

  const { rstudio, session } = await start({ folder: join(account.home, 'plain') })
  await compare(rstudio, 'without a project')
  await rstudio.value('setwd("~/study")')
  await compare(rstudio, 'after setwd() without a project')
  await rstudio.enter('.rs.api.restartSession("cat(6 * 7, \'again\')")')
  await rstudio.untilOutput('42 again')
  await compare(rstudio, 'after a restart of R')

  const [tab] = await Promise.all([
    context.waitForEvent('page'),
    rstudio.page.getByRole('button', { name: 'Publish…' }).click(),
  ])
  await tab.waitForURL(({ pathname }) => pathname === '/publications')
  const query = new URL(tab.url()).searchParams
  t.equal(query.get('path'), join(account.home, 'study/scripts/fit.R'), 'the file is published')
  t.equal(query.get('from'), session.id)
})
