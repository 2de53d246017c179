import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'

const homes = await dataDirectory(t)
await execa('mount', ['-t', 'tmpfs', '-o', 'mode=755,noexec,nosuid,nodev', 'tmpfs', homes])
t.teardown(() => execa('umount', ['--lazy', homes]))
const { name, home } = await makeAccount(t, { options: ['--base-dir', homes] })
appendFileSync(join(home, '.profile'), 'umask 077\n')
const directory = await dataDirectory(t)

const usualUmask = process.umask(0o077)
const atelier = await startTestAtelier(t, [`launcher.user="${name}"`], {
  // Atelier must create this directory, and all that is in it.
  directory: join(directory, 'data'),
  program: 'dist/src/main.js',
})
process.umask(usualUmask)
const user = await signIn(atelier.signInLink)

const modeOf = (file: string) => (statSync(join(home, file)).mode & 0o777).toString(8)

async function runJob(file: string, text: string): Promise<void> {
  const script = join(home, file)
  writeFileSync(script, text)
  const { id } = await submit(user, { script })
  await untilJob(user, id, { state: 'Finished', exitCode: 0 })
}

t.test('the file of a job has the mode of one that a login creates', async (t) => {
  await execa('su', ['--login', name, '--command', 'touch by-login'])
  await runJob('touch.sh', '#!/bin/bash\ntouch by-job\n')
  t.strictSame([modeOf('by-job'), modeOf('by-login')], ['600', '600'])
})

t.test('a kernel runs in the complete personal environment', async (t) => {
  const { url } = await user.start('jupyterlab')
  const prefix = await (await startKernel(user, url)).run('import sys; print(end=sys.prefix)')
  t.match(prefix, `${home}/.virtualenvs/python3.`)
  await until(() => !existsSync(join(prefix, '.preparing')))
  const kernel = await startKernel(user, url)
  t.equal(await kernel.run('open("by-kernel", "w").close(); print(6 * 7)'), '42\n')
  t.equal(modeOf('by-kernel'), '600')
  t.match(
    await kernel.run('import packaging; print(packaging.__file__)'),
    prefix,
    "packages without compiled code are the user's own",
  )
  t.match(await kernel.run('!pip --version'), `from ${prefix}/`, 'the command pip works')
})

t.test('a notebook runs as a job', async (t) => {
  const source = 'open("by-notebook", "w").close()'
  const cells = [
    { cell_type: 'code', id: 'a', metadata: {}, outputs: [], source, execution_count: null },
  ]
  await runJob('a.ipynb', JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells }))
  t.equal(modeOf('by-notebook'), '600')
})

for (const ide of ['rstudio', 'vscode']) {
  t.test(`a session of ${ide} starts and responds`, async (t) => {
    const { url } = await user.start(ide)
    t.ok((await user.fetch(url)).status < 400)
  })
}

t.test('the doctor says what noexec prevents', async (t) => {
  const findings = await examined(['home'], {}, { user: name })
  t.match(findings.of('home'), `warning: ${home} is mounted with noexec`)
})
