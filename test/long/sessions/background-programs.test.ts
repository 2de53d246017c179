import t from 'tap'
import { jobProcesses } from '../../fixtures/atelier.ts'
import { readStat } from '../../../src/launcher/plugins/kit/processes.ts'
import { openTerminal } from '../../fixtures/jobs/job-from-session.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { realIdes } from '../../fixtures/sessions/real-ides.ts'
import { until } from '../../fixtures/until.ts'

t.test('programs without a terminal keep a session while they work', async (t) => {
  const { atelier, user, configure } = await realIdes()
  await configure('[sessions]\nidle_after_seconds = 2\n')
  const lab = await user.start('jupyterlab')
  const others = [await user.start('rstudio'), await user.start('vscode')]
  const untilKeptBy = (program: string) =>
    until(async () => (await user.session(lab.id)).keptActive?.programs.includes(program))
  const find = (name: string) =>
    until(async () =>
      (await jobProcesses(atelier.directory)).find((pid) => readStat(pid)?.command === name),
    )

  const terminal = await openTerminal(user, lab)
  terminal.type('ssh-agent; nohup tail -f /dev/null & sleep 1; exit')
  await until(async () => readStat(await find('tail'))?.terminal === 0)
  terminal.close()
  await user.fetch(`${lab.url}lab`)
  await untilKeptBy('tail')
  process.kill(await find('tail'))
  await user.untilState(lab.id, 'Idle')
  t.ok(await find('ssh-agent'), 'ssh-agent does not keep the session')

  const python = await startKernel(user, lab.url)
  const slow = '$| = 1; print "x" x 20000 while sleep 1'
  await python.run(`import subprocess; subprocess.Popen(['perl', '-e', '${slow}'], stdout=-3)`)
  await untilKeptBy('perl')
  for (const { id, ide } of others) t.equal((await user.session(id)).state, 'Idle', ide)
  process.kill(await find('perl'))
  await user.untilState(lab.id, 'Idle')
})
