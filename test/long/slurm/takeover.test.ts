import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { JobScripts, jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { keepsOutput } from '../notebooks/kept-output.ts'
import { HPC, startSlurmNodes } from './slurm-nodes.ts'
import { openNotebook, runCell } from './notebook.ts'

const ON_SLURM = { cluster: HPC, node: 'node-1' }

t.test('sessions and jobs on Slurm outlive the node that manages them', async (t) => {
  const { slurm, one, two, user } = await startSlurmNodes(t, {
    sessions: { idle_after_seconds: 5, stop_idle_after_seconds: 6 },
  })
  const scripts = await JobScripts.in(await dataDirectory(t))
  const there = user.at(two.address)
  const keep = (id: string, until: Date | null) =>
    there.request('PUT', `/api/v1/sessions/${id}/keep`, { until })
  // Otherwise, the idle policy could stop one session while the other still starts.
  const startKept = async (ide: string) => {
    const session = await user.start(ide, 'Active', ON_SLURM)
    await keep(session.id, new Date(Date.now() + 3_600_000))
    return session
  }
  const [jupyter, vscode] = await Promise.all([startKept('jupyterlab'), startKept('vscode')])

  await user.request('POST', '/api/v1/nodes/node-2/drain')
  const go = `${scripts.directory}/held.sh.go`
  const script = await scripts.write(
    'held.sh',
    `echo before; until [ -e ${go} ]; do sleep 0.2; done; echo after; exit 3`,
  )
  const job = await submit(user, { script, cluster: HPC })
  t.equal(job.node, 'node-1')
  await untilJob(user, job.id, { state: 'Running' })
  await user.request('POST', '/api/v1/nodes/node-2/undrain')

  const kernel = await startKernel(there, jupyter.url)
  const where = 'import os; print("Slurm job", os.environ["SLURM_JOB_ID"])'
  const { context, page, signIn } = await openBrowser(t)
  const notebook = await context.newPage()
  const folders = page.locator('.monaco-workbench .explorer-folders-view')
  const cell = 'import os; print("cell", 6 * 7, os.environ["SLURM_JOB_ID"])'

  await t.test('a browser uses both through the other node', async (t) => {
    t.match(await kernel.run(where), /^Slurm job \d+$/m)
    const list = 'import subprocess; subprocess.run(["atelier", "job", "list"])'
    t.match(await kernel.run(list), 'held.sh', 'the command atelier reaches the API')
    await signIn(there)
    const opened = page.goto(`${there.address}${vscode.url}`, { waitUntil: 'commit' })
    await Promise.all([opened, openNotebook(notebook, `${there.address}${jupyter.url}`)])
    await runCell(notebook, cell, /^cell 42 \d+$/m)
    await folders.waitFor()
  })

  await t.test('a notebook keeps the output that arrives while its tab is closed', (t) =>
    keepsOutput(t, context, there, jupyter),
  )

  await t.test('nothing is interrupted if their node is killed', async (t) => {
    await one.kill()
    t.match(await kernel.run(where), /^Slurm job \d+$/m, 'the kernel works')
    t.equal((await there.fetch(`${jupyter.url}api/status`)).status, 200)
    await runCell(notebook, 'print("again", 6 * 9)', /^again 54$/m)
    await notebook.close()
    await page.reload({ waitUntil: 'commit' })
    await folders.waitFor()
    await page.close()
  })

  await t.test('the other node takes them over', async (t) => {
    for (const { id, version } of [jupyter, vscode]) {
      const taken = await until(async () => {
        const now = await there.session(id)
        return now.node === 'node-2' && now
      })
      t.match(taken, { reachable: true, reason: null })
      t.ok(taken.version > version)
    }
    await until(async () => (await jobNow(there, job.id)).node === 'node-2')
    const path = `/api/v1/sessions/${jupyter.id}`
    t.match(await there.request('PATCH', path, { name: 'still here' }), { status: 200 })
    await scripts.release(script)
    t.match(await untilJob(there, job.id, { state: 'Finished' }), {
      exitCode: 3,
      outputBytes: 'before\nafter\n'.length,
    })
    t.equal(await scripts.runs(script), 1, 'the job has run once')
  })

  const returning = one.start()
  await t.test('the idle policy applies again', async (t) => {
    await keep(vscode.id, null)
    const stopped = await there.untilState(vscode.id, 'Stopped')
    t.equal(stopped.reason, 'Stopped after 6 seconds of inactivity.')
  })

  await t.test('a node that returns leaves them to the new one', async (t) => {
    await returning
    t.match(await user.at(one.address).session(jupyter.id), { node: 'node-2' })
    t.match(await kernel.run(where), /^Slurm job \d+$/m)
  })

  await t.test('a session that was cancelled in Slurm starts again at its address', async (t) => {
    const [, cancelled = ''] = /^Slurm job (\d+)$/m.exec(await kernel.run(where)) ?? []
    await slurm.run('scancel', cancelled)
    await until(async () => /Stopped|Failed/.test((await there.session(jupyter.id)).state))
    t.match(await there.request('POST', `/api/v1/sessions/${jupyter.id}/restart`), { status: 202 })
    const again = await until(async () => {
      const now = await there.session(jupyter.id)
      return now.state !== 'Starting' && now
    })
    t.match(again, { state: /Active|Idle/, url: jupyter.url, cluster: HPC })
    const answer = await (await startKernel(there, jupyter.url)).run(where)
    t.match(answer, /^Slurm job \d+$/m)
    t.not(answer.trim(), `Slurm job ${cancelled}`)
  })

  await t.test('no job stays in Slurm after the last session is stopped', async () => {
    await user.at(one.address).request('DELETE', `/api/v1/sessions/${jupyter.id}`)
    await there.untilState(jupyter.id, 'Stopped')
    const active = ['--noheader', '--states=PENDING,RUNNING,COMPLETING', '--format=%j']
    await until(async () => (await slurm.run('squeue', ...active)).stdout === '')
  })
})
