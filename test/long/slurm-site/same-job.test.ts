import t from 'tap'
import { CASES } from '../../fixtures/jobs/same-job-cases.ts'
import { type Cases, Workbench } from '../../fixtures/jobs/same-job-workbench.ts'
import { runsTheSameJobs } from '../../fixtures/jobs/same-job.ts'
import { slurmTarget } from '../slurm/slurm-target.ts'
import { SITE_SETTINGS, startSite } from './slurm-site.ts'

/**
 * The image has its own PATH and no R, and a user namespace hides groups. Apptainer repeats the signals for a process group, and
 * dies of signal 34. The last case drains the nodes.
 */
const NOT_IN_IMAGES = /has the account|^R reads|handles the signals|that wait can be stopped/

const IMAGE_CASES: Cases = {
  ...Object.fromEntries(Object.entries(CASES).filter(([title]) => !NOT_IN_IMAGES.test(title))),

  async 'a job has its account, variables, arguments and folder'(t, bench) {
    const odd = `it's $(HOME) "ü"\n\`id\``
    const script = `printf '<%s>' "$(id -un)" "$PWD" "$FROM_PROFILE" "$SUBMITTED" "$@"
      cut -d . -f 1 /etc/debian_version; exit 7`
    const more = { environment: { SUBMITTED: odd }, args: [odd, ''] }
    const { job, output } = await bench.run('inside.sh', script, more)
    const { name, home } = bench.account
    t.equal(output, `<${name}><${home}><two\nlines><${odd}><${odd}><>13\n`)
    t.equal(job.exitCode, 7)
  },

  async 'a script that handles SIGUSR1 continues'(t, bench) {
    const script = 'trap "got=yes" USR1; kill -USR1 0; sleep 1; echo "$got"; exit 7'
    const { job, output } = await bench.run('warned.sh', script)
    t.strictSame([job.exitCode, output], [7, 'yes\n'])
  },
}

/** Submits all jobs into a container. */
class ImageWorkbench extends Workbench {
  override get clusterField(): object {
    return { ...super.clusterField, options: { image: 'no-python' } }
  }
}

t.test('jobs on Slurm 24.11 with Lmod and Apptainer run as everywhere', async (t) => {
  const { slurm } = await startSite(t)
  const target = await slurmTarget(t, slurm, [...SITE_SETTINGS, 'modules=apptainer', ''].join('\n'))
  const inImage = Object.entries(IMAGE_CASES).map(([title, run]): [string, Cases[string]] => [
    `in an image, ${title}`,
    (t, bench) => run(t, new ImageWorkbench(bench)),
  ])
  await runsTheSameJobs(t, {
    ...target,
    cases: { ...target.cases, ...Object.fromEntries(inImage) },
  })
})
