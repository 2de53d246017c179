import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { until } from '../../fixtures/until.ts'
import { SlurmAccounting } from '../../launcher/plugins/slurm/fixtures/accounting.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { batchCases } from './batch-cases.ts'
import { startBatchUser } from './batch-user.ts'

t.test('batch scripts on a Slurm with accounting', async (t) => {
  const slurm = await startSlurm(t, undefined, new SlurmAccounting())
  const owner = await startBatchUser(t, slurm)
  const { atelier, user, browser, script, run, cli, ended, logs } = owner
  const add = (...what: readonly string[]) => slurm.run('sacctmgr', '--immediate', 'add', ...what)
  await add('account', 'lab,other')
  await add('qos', 'longer', 'Flags=PartitionTimeLimit', 'MaxWall=180')
  await add('user', owner.name, 'account=lab', 'qos=normal,longer')
  const known = () => slurm.run('scontrol', 'show', 'assoc_mgr', 'flags=assoc')
  await until(async () => String((await known()).stdout).includes(`UserName=${owner.name}(`))

  await batchCases(t, owner)

  await t.test('Slurm judges accounts and the time that a QOS allows', async (t) => {
    await slurm.run('scontrol', 'create', 'PartitionName=closed', 'Nodes=n1', 'AllowAccounts=other')
    const path = await script('plain.sh', 'true')
    const [longer, tooLong, closed] = await Promise.all([
      run({ script: path, options: { qos: 'longer', timeLimitSeconds: 2 * 3600 } }),
      run({ script: path, options: { qos: 'longer', timeLimitSeconds: 4 * 3600 } }),
      run({ script: path, options: { queue: 'closed' } }),
    ])
    t.match(longer, { state: 'Finished', exitCode: 0 })
    t.match(tooLong, { state: 'Failed', reason: /more running time than its QOS allows/ })
    t.match(closed, { state: 'Failed', reason: /its account may not use this partition/ })
  })

  await t.test('elsewhere the user learns that the lines have no effect', async (t) => {
    const path = await script('here.sh', '#SBATCH -a 1-3', 'echo ran')
    t.match(await cli.run('job', 'submit', path), {
      stderr: /--array=1-3.*would give another result/,
    })
    const { stdout, stderr } = await cli.run('job', 'submit', '--allow-fallback', path, '--json')
    t.match(stderr, /--array=1-3: #SBATCH lines have no effect here/)
    const job = await ended((JSON.parse(stdout) as JobJson).id)
    t.match(await logs(job), { stdout: /^ran\n$/, stderr: /have no effect on this job/ })
  })

  await t.test('the dialog shows what the script asks for', async (t) => {
    const { page, screenshot } = browser
    const lines = ['#SBATCH -p long -N 2 -c 5 --mem=1G', '#SBATCH -t 1:00:00 --wait']
    const path = await script('shown.sh', ...lines, 'echo "has $SLURM_CPUS_PER_TASK"')
    await page.goto(`${atelier.address}/jobs`)
    await page.getByRole('button', { name: 'New job' }).first().click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('textbox', { name: 'Script or notebook' }).fill(path)
    await dialog.getByText('#SBATCH lines have no effect here').waitFor()
    await dialog.getByLabel('Cluster').selectOption('Slurm')
    await dialog.getByText('The job can get 10 processors in total.').scrollIntoViewIfNeeded()
    await screenshot(page, 'slurm-directives-refused')
    t.equal(await dialog.getByLabel('Partition').locator(':checked').innerText(), 'From the script')
    await dialog.getByLabel('Partition').selectOption('short')
    await dialog.getByLabel('Processors').fill('3')
    const total = dialog.getByText('In total, on up to 2 nodes: 6 processors, 2 GiB memory')
    await total.scrollIntoViewIfNeeded()
    await screenshot(page, 'slurm-directives')
    await dialog.getByRole('button', { name: 'Run job' }).click()
    await page.getByText('has 3').waitFor()
    const [job] = (await user.request<{ items: JobJson[] }>('GET', '/api/v1/jobs')).body.items
    await page
      .getByText(job?.clusterJobId ?? 'no id', { exact: true })
      .first()
      .waitFor()
    await page.getByText('Your choice for this job replaces it.').waitFor()
    await screenshot(page, 'slurm-directives-job')
    t.strictSame(job?.chosen?.options, { queue: 'short', cpus: 3 })
  })
})
