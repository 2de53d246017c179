import { statSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { SOFTWARE, startSite } from './slurm-site.ts'

const PREFIX = 'import sys; print(sys.prefix)'

t.test("sessions and jobs get a site's modules from real Lmod", async (t) => {
  const { cluster } = await startSite(t)
  const { user, home, write } = await startNotebookUser(t, [
    cluster('Python', 'modules=python'),
    cluster('Other', 'modules=apptainer'),
    cluster('Missing', 'modules=fortran'),
    `apps.prefix={ command = "python3 -c '${PREFIX}'; exit 3", modules = ["python"], clusters = ["Other"] }`,
  ])
  await write('prefix.py', PREFIX)
  await write('load.sh', `module load python\npython3 -c '${PREFIX}'`)
  const outputOf = async (file: string, name: string, exitCode = 0) => {
    const { id } = await submit(user, { script: join(home, file), cluster: name })
    await untilJob(user, id, { exitCode }, WAIT_LIMIT_MS)
    return (await user.request<string>('GET', `/api/v1/jobs/${id}/output`)).body
  }

  await t.test('a job runs in the personal environment if no module has a Python', async (t) => {
    t.match(await outputOf('prefix.py', 'Other'), `${home}/.virtualenvs/python3`)
  })

  await t.test("a module's Python takes the place of the personal environment", async (t) => {
    t.equal(await outputOf('prefix.py', 'Python'), `${SOFTWARE}/python\n`)
    const session = await user.start('jupyterlab', 'Active', { cluster: 'Python' })
    const kernel = await startKernel(user, session.url)
    t.equal(await kernel.run(PREFIX), `${SOFTWARE}/python\n`)
    const { stdout } = await execa('ss', [
      '--no-header',
      '--listening',
      '--tcp',
      '--numeric',
      '--extended',
    ])
    t.match(
      stdout,
      new RegExp(`:15\\d{3} .* uid:${statSync(home).uid} `),
      "it listens on one of the site's ports",
    )
  })

  await t.test('an app gets the Python of its own module', async (t) => {
    t.match((await user.start('prefix', 'Failed')).logTail, new RegExp(`^${SOFTWARE}/python$`, 'm'))
  })

  await t.test('a script loads modules itself', async (t) => {
    t.equal(await outputOf('load.sh', 'Other'), `${SOFTWARE}/python\n`)
  })

  await t.test('a job does not start without its modules', async (t) => {
    t.match(await outputOf('prefix.py', 'Missing', 126), /Cannot load the modules fortran on /)
  })
})
