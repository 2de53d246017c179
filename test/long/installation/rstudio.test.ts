import { existsSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, readlink, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t from 'tap'
import type { VersionView } from '../../../src/sessions/ides/environments/language-version.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'

const project = fileURLToPath(new URL('../../..', import.meta.url))
const place = await dataDirectory(t)
const ides = join(place, 'ides')
const build = join(ides, 'rstudio')
const ownR = join(build, 'r/bin/R')
const ada = await makeAccount(t)

// The account may have no access to this checkout and its Node.
for (const part of ['dist/src', 'package.json']) {
  await cp(join(project, part), join(place, part), { recursive: true })
}
await cp(process.execPath, join(place, 'node'))
await execa('install', ['-d', '-o', ada.name, ides])
await writeFile(join(place, 'R'), '#!/bin/sh\necho R version 4.5.1\n', { mode: 0o755 })

/** Runs a command as ada, on a server whose only R is too new and whose PATH has no micromamba, mamba and conda. */
async function asAda(...command: readonly string[]): Promise<string> {
  const hide = `mount --bind ${place}/R /usr/bin/R && mount -t tmpfs none /usr/lib/R && exec "$@"`
  const become = ['setpriv', `--reuid=${ada.uid}`, `--regid=${ada.gid}`, '--init-groups']
  const { stdout } = await execa(
    'unshare',
    ['--mount', 'sh', '-c', hide, 'sh', ...become, 'env', 'PATH=/usr/bin:/bin', ...command],
    { cwd: ada.home, env: { HOME: ada.home } },
  )
  return stdout
}

const atelierAsAda = (...words: readonly string[]) =>
  asAda(`${place}/node`, `${place}/dist/src/main.js`, ...words, '--set', `ides.directory=${ides}`)

t.test('an ordinary account without conda and a suitable R installs RStudio', async (t) => {
  const before = await readdir(ada.home)
  t.match(await atelierAsAda('ide', 'install', 'rstudio'), /^RStudio: installed$/m)
  t.match(await readFile(`${build}.log`, 'utf8'), /^Successfully installed py-rattler/m)
  t.match(await atelierAsAda('ide', 'list'), /^rstudio +RStudio +installed +2024\.04\.2/m)
  t.equal(await readlink(join(build, 'default-r')), 'r/bin/R')
  t.strictSame(await readdir(ada.home), before, 'no cache stays in the home directory')
  t.strictSame(await readdir(build), ['default-r', 'env', 'installed.json', 'r', 'static-files'])
  t.equal(await asAda('find', `${build}/`, '-lname', '/*', '-o', '!', '-perm', '-o=r'), '')
  for (const link of [
    'bin/quarto/bin/tools/pandoc',
    'resources/mathjax-27/MathJax.js',
    'resources/dictionaries/en_US.dic',
  ]) {
    t.ok(existsSync(join(build, 'env/lib/rstudio', link)), link)
  }
  t.match(await atelierAsAda('ide', 'install', 'rstudio'), /^RStudio: already up to date$/m)
})

t.test(
  'the command line lists the new R, and says that RStudio cannot run the other',
  async (t) => {
    const listed = await atelierAsAda('versions')
    t.match(listed, /^R 4\.5\.1 .*\(RStudio needs R 3\.6 to 4\.4 on this server\)$/m)
    t.match(listed, new RegExp(`^R 4\\.4\\.\\d+ \\(installed with RStudio\\) +${ownR}$`, 'm'))
  },
)

t.test('a package with C code goes into the library of the user', async (t) => {
  const source = join(place, 'answer')
  await mkdir(join(source, 'src'), { recursive: true })
  await writeFile(join(source, 'DESCRIPTION'), 'Package: answer\nVersion: 1.0\n')
  await writeFile(join(source, 'NAMESPACE'), 'useDynLib(answer)\n')
  await writeFile(join(source, 'src/answer.c'), 'void answer(int *it) { *it = 42; }\n')
  await execa('tar', ['-czf', 'answer.tar.gz', 'answer'], { cwd: place })
  const code = `install.packages("${source}.tar.gz", repos = NULL, quiet = TRUE); library(answer)
    cat(.C("answer", 0L)[[1]], find.package("answer"), startsWith(getOption("repos"), "https://"))`
  t.equal(
    await asAda(join(build, 'default-r'), '--no-echo', '-e', code.replace('\n', ';')),
    `42 ${ada.home}/R/x86_64-conda-linux-gnu-library/4.4/answer TRUE`,
  )
})

t.test('another account uses that R in a job and as a kernel', async (t) => {
  await symlink(join(TEST_CACHE, 'ides', 'jupyter'), join(ides, 'jupyter'))
  const atelier = await startTestAtelier(t, [`ides.directory="${ides}"`])
  const user = await signIn(atelier.signInLink)
  const { body } = await user.ask<{ items: VersionView[] }>('GET', '/api/v1/versions')
  t.ok(body.items.some(({ id }) => id === ownR))

  const file = join(place, 'knit.R')
  const knit = `library(shiny); setwd(tempdir()); writeLines("\`r 6 * 7\` in \`r R.home()\`", "a.Rmd")
    cat(readLines(rmarkdown::render("a.Rmd", "html_fragment", quiet = TRUE)))`
  await writeFile(file, knit)
  const { id } = await submit(user, { kind: 'r', script: file, r: ownR })
  await untilJob(user, id, { exitCode: 0 })
  const output = await (await user.fetch(`/api/v1/jobs/${id}/output`)).text()
  t.match(output, /<p>42 in\s\S+\/\.rstudio-\w+\/r\/lib\/R<\/p>/)

  const { url } = await user.start('jupyterlab', 'Active', { r: ownR })
  const kernel = await startKernel(user, url, 'ir')
  t.match(await kernel.run('cat(R.home())'), /\/\.rstudio-\w+\/r\/lib\/R$/)
})
