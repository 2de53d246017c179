import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { startSlurm } from '../../test/launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { jobAccount } from '../job-start/job-account.ts'
import { submitSweep } from '../queue/submit.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import type { BenchCase } from './bench-case.ts'

const POLL_MS = 50
/** Slurm may need an hour for all jobs, so its time comes from its rate within this many ms. */
const SLURM_MS = 60_000

/** Measures a sweep of trivial jobs, an array of Slurm and xargs, each until its last job has run. */
export const sweepCase: BenchCase = {
  name: 'sweep',
  async run({ workplace, effort, say }) {
    const size = 10 * effort.jobs
    const atelier = await startWholeAtelier(workplace)
    const [script, log] = [join(atelier.moments, 'trivial.sh'), join(atelier.moments, 'ran')]
    writeFileSync(script, `#!/bin/bash\necho "\${1:-$SLURM_ARRAY_TASK_ID}" >>${log}\n`, {
      mode: 0o755,
    })
    const secondsOf = async (name: string, start: () => Promise<unknown>, maxMs = Infinity) => {
      say(`${size} jobs with ${name}`)
      writeFileSync(log, '')
      chmodSync(log, 0o666)
      const numbers = () => readFileSync(log, 'utf8').split('\n').slice(0, -1)
      const began = performance.now()
      await start()
      while (numbers().length < size && performance.now() - began < maxMs) await delay(POLL_MS)
      const ran = numbers()
      if (ran.length === 0) throw new Error(`${name} has run no job`)
      if (new Set(ran).size !== ran.length) throw new Error(`${name} has run a job twice`)
      return ((performance.now() - began) / 1000) * (size / ran.length)
    }
    const ours = await secondsOf('Atelier', () => submitSweep(atelier.user, script, size))
    const floor = await secondsOf('xargs', () =>
      execa('sh', ['-c', `seq ${size} | xargs -n 1 -P ${availableParallelism()} ${script}`]),
    )
    let stopSlurm: () => unknown = () => undefined
    const teardown = (stop: () => unknown) => (stopSlurm = stop)
    const slurm = await startSlurm(
      { teardown },
      workplace.folder('slurm'),
      undefined,
      undefined,
      withDefaults,
    )
    const array = async () =>
      slurm.runAs(await jobAccount(), 'sbatch', `--array=1-${size}`, '--output=/dev/null', script)
    const onSlurm = await secondsOf('Slurm', array, SLURM_MS)
    await stopSlurm()
    await atelier.stop()
    return {
      benchmark: 'sweep',
      title: `sweep: ${size} trivial jobs`,
      unit: 'jobs',
      series: [],
      figures: [
        { name: 'compared with an array of Slurm', value: ours / onSlurm, unit: 'x' },
        { name: 'compared with xargs', value: ours / floor, unit: 'x' },
        ...Object.entries({ Atelier: ours, Slurm: onSlurm, xargs: floor }).map(([name, value]) => ({
          name,
          value,
          unit: 's',
        })),
      ],
    }
  },
}

/** Gives Slurm its own scheduling instead of the quick one of the tests, and one node with the processors of this machine. */
function withDefaults(conf: string): string {
  return conf
    .replace(/^SchedulerParameters=.*\n/m, '')
    .replaceAll(/CPUs=\d+/g, `CPUs=${availableParallelism()}`)
    .replace(/^(PartitionName=short Nodes=)\S+/m, '$1n1')
}
