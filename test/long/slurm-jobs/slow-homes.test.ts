import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'

const DELAY_MS = 20_000

/** Serves a folder through FUSE without caches. Returns the program, whose pause stalls the folder. */
async function mountThroughFuse(t: Test, folder: string) {
  const options = ['-f', '-o', 'attr_timeout=0,entry_timeout=0']
  const program = spawn('bindfs', [...options, folder, folder], { stdio: 'inherit' })
  t.teardown(async () => {
    program.kill('SIGKILL')
    await once(program, 'exit')
    await execa('umount', ['--lazy', folder])
  })
  await until(() => readFileSync('/proc/mounts', 'utf8').includes(` ${folder} `))
  return program
}

t.test('work waits for a home that answers after 20 s, without calls of Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const bin = shortDirectory(t)
  const calls = join(bin, 'calls')
  writeFileSync(calls, '')
  await execa('chmod', ['666', calls])
  for (const name of [
    'sbatch',
    'squeue',
    'scancel',
    'sacct',
    'sinfo',
    'srun',
    'scontrol',
    'sacctmgr',
  ]) {
    const script = `#!/bin/sh\necho ${name} >>${calls}\nexec /usr/bin/${name} "$@"\n`
    writeFileSync(join(bin, name), script, { mode: 0o755 })
  }
  const count = (name: string) => readFileSync(calls, 'utf8').split(`${name}\n`).length - 1
  const file = join(bin, 'slurm-plugin.conf')
  writeFileSync(file, `slurm-conf=${slurm.conf}\nslurm-bin-path=${bin}\n`)
  const { user, home, write } = await startNotebookUser(t, [
    `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`,
  ])
  await write('job.sh', 'touch ~/ran-$1')
  await write('.local/share/atelier/slurm/.keep', '')
  // Only the folders of jobs are slow, because a submission also reads its script from the home.
  const fuse = await mountThroughFuse(t, join(home, '.local/share/atelier/slurm'))
  const order = (name: string) =>
    submit(user, { script: join(home, 'job.sh'), args: [name], cluster: 'Slurm' })

  fuse.kill('SIGSTOP')
  const [wanted, canceled] = [await order('wanted'), await order('canceled')]
  const session = await user.start('ssh', 'Starting', { cluster: 'Slurm' })
  const reason = `Waiting for your home directory ${home}, which responds slowly or not at all.`
  await Promise.all([
    delay(DELAY_MS),
    ...[wanted, canceled].map(({ id }) => untilJob(user, id, { reason }, WAIT_LIMIT_MS)),
    until(async () => (await user.session(session.id)).reason === reason),
  ])
  await user.request('POST', `/api/v1/jobs/${canceled.id}/stop`)
  await untilJob(user, canceled.id, { state: 'Canceled' }, WAIT_LIMIT_MS)
  t.strictSame([count('sbatch'), count('squeue')], [0, 0])

  fuse.kill('SIGCONT')
  await untilJob(user, wanted.id, { exitCode: 0 }, WAIT_LIMIT_MS)
  await user.untilState(session.id, 'Active')
  t.equal(count('sbatch'), 2)
  t.notOk(existsSync(join(home, 'ran-canceled')))
})
