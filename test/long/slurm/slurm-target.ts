import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import type { Cases, Target } from '../../fixtures/jobs/same-job-workbench.ts'
import type { SlurmCluster } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'

/** A limit for the stack that Slurm's daemons do not have, in KiB. */
const LAUNCHER_STACK = 7777

const CASES: Cases = {
  async 'srun and sbatch work in a job, and pass its variables on'(t, bench) {
    const script = `export MINE=1
      srun sh -c 'echo "step $MINE"'
      sbatch --quiet --wait --output=inner.out --wrap 'srun printenv MINE' && cat inner.out
      echo "\${SLURM_TIME_FORMAT-none} $SLURM_SUBMIT_DIR"`
    const { output } = await bench.run('steps.sh', script)
    t.equal(output, `step 1\n1\nnone ${bench.account.home}\n`)
  },

  async "a job does not get the Launcher's limits"(t, bench) {
    const { output } = await bench.run('limits.sh', 'ulimit -s')
    t.match(output, /^(\d+|unlimited)\n$/)
    t.not(output, `${LAUNCHER_STACK}\n`)
  },
}

/** Returns a running Slurm as a target of the common cases. `settings` are further lines of the plugin's file. */
export async function slurmTarget(
  t: Test,
  slurm: Pick<SlurmCluster, 'conf' | 'run'>,
  settings = '',
): Promise<Target> {
  const file = join(await dataDirectory(t), 'slurm-plugin.conf')
  writeFileSync(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n${settings}`)
  // The Launcher inherits the limits of this process.
  await execa('prlimit', [`--pid=${process.pid}`, `--stack=${LAUNCHER_STACK * 1024}:`])
  return {
    cluster: { type: 'slurm', config_file: file },
    keepsOrder: false,
    cases: CASES,
    async makeJobsWait() {
      await slurm.run('scontrol', 'update', 'NodeName=ALL', 'State=DRAIN', 'Reason=test')
      return undefined
    },
  }
}
