import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { testSshWork } from '../../fixtures/sessions/ssh-work.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'

t.test('SSH into sessions on Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const file = join(await dataDirectory(t), 'slurm-plugin.conf')
  await writeFile(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n`)
  const { atelier, user } = await startConfigurable([
    // Sessions on Slurm reach the API at the configured port.
    `server.port=${(await freePorts('127.0.0.1', 1, 0))[0]}`,
    `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`,
  ])
  const laptop = await signedInLaptop(t, user)

  for (const ide of ['ssh', 'jupyterlab']) {
    const session = await user.start(ide, 'Active', { name: ide, cluster: 'Slurm' })
    const job = await laptop.output(`ssh ${ide}.atelier 'echo $SLURM_JOB_ID'`)
    t.match(session, { clusterJobId: new RegExp(`^${job}$`) }, `${ide}: commands run in the job`)
    if (ide === 'ssh') await testSshWork(t, laptop, ide, () => atelier.kill('node'))
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await user.untilState(session.id, 'Stopped')
  }

  await t.test('a shell is warned of the time limit and of full memory', async () => {
    await laptop.output(
      'atelier session start ssh --name short --cluster Slurm --time 25m --memory 1G',
    )
    const shell = laptop.start('ssh -tt short.atelier')
    await shell.until(/ends within \d+ minutes, because it reaches its time limit/)
    shell.type(`/usr/bin/python3 -c 'kept = b"x" * (800 << 20); input()'\n`)
    await shell.until(/uses over \d+ % of its memory/)
    await laptop.output('atelier session stop short')
    await shell.ended
  })
})
