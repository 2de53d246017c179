import t from 'tap'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { startSite } from './slurm-site.ts'

t.test('JupyterLab warns of a time limit repeatedly, and names it as the end', async (t) => {
  const { slurm, cluster } = await startSite(t)
  // While nothing happens, the plugin then asks Slurm less often than a node gives up an agent that has ended.
  const rarely = cluster('Slurm', 'poll-interval-seconds=4')
  const { user, browser } = await startNotebookUser(t, [rarely])
  const { page, screenshot } = browser
  const choices = { cluster: 'Slurm', options: { timeLimitSeconds: 1200 } }
  const session = await user.start('jupyterlab', 'Active', choices)
  const { stdout: id = '' } = await slurm.run('squeue', '--noheader', '--format=%i')
  const change = (setting: string) => slurm.run('scontrol', 'update', `JobId=${id}`, setting)
  const warning = (left: string) =>
    page.getByText(
      new RegExp(`^This session ends within ${left}, at .*time limit\\. Save your work`),
    )

  await page.goto(user.address + session.url, { waitUntil: 'commit' })
  await warning('30 minutes').waitFor()
  await page.getByTitle('Hide notification').click()

  await change('EndTime=now+4minutes')
  await warning('5 minutes').waitFor()
  await screenshot(page, 'slurm-time-warning')

  await change('EndTime=now+2')
  const reason = 'Slurm stopped the job, because it reached its time limit.'
  await page.getByRole('dialog').getByText(reason).waitFor()
  await warning('\\d minutes').waitFor({ state: 'hidden' })
  await screenshot(page, 'slurm-time-end')
  t.hasStrict(await user.session(session.id), { state: 'Stopped', reason })
})
