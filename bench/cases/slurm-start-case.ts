import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { startSlurm } from '../../test/launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { jobAccount } from '../job-start/job-account.ts'
import { median, percentile } from '../report/statistics.ts'
import { timeBareIde } from '../session-start/bare-ide.ts'
import { SessionEvents } from '../session-start/session-events.ts'
import { overhead, type Start } from '../session-start/stand-in-moments.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import { BareStarts } from '../slurm-start/bare-start.ts'
import { type Submission, TimedSbatch } from '../slurm-start/timed-sbatch.ts'
import type { BenchCase } from './bench-case.ts'
import { earlierAtelier, startOne } from './session-start-case.ts'

/** The start of a session with its submission. */
interface SlurmStart {
  readonly start: Start
  readonly submission: Submission
}

/** The start of a session, and those that take turns with it. */
interface Round extends SlurmStart {
  /** The same with an earlier commit. */
  readonly before: SlurmStart
  /** From a bare sbatch until its script starts, in ms. */
  readonly bare: number
  /** From the start of a login shell until the IDE in it can answer, in ms. */
  readonly bareIde: number
}

/**
 * Measures the time from the click until a session on Slurm is ready, without the start time of the IDE and the time that
 * Slurm takes to start the job. A bare job of the same user shows how long that takes without Atelier.
 */
export const slurmStartCase: BenchCase = {
  name: 'slurm-start',
  async run({ workplace, effort, say }) {
    say('starting Slurm and a whole Atelier')
    let stopSlurm: () => unknown = () => undefined
    const teardown = (stop: () => unknown) => (stopSlurm = stop)
    const slurm = await startSlurm({ teardown }, workplace.folder('slurm'))
    const file = join(workplace.directory, 'slurm-plugin.conf')
    const sbatch = new TimedSbatch(workplace.directory, workplace.folder('moments'))
    writeFileSync(file, `slurm-conf=${slurm.conf}\nslurm-bin-path=${sbatch.binPath}\n`)
    const clusters = `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`
    const atelier = await startWholeAtelier(workplace, undefined, [clusters])
    const events = await SessionEvents.open(atelier.user)
    const earlier = await earlierAtelier(workplace, [clusters])
    const bareStarts = new BareStarts(slurm, await jobAccount(), atelier.moments)
    const round = async (): Promise<Round> => {
      // Slurm starts jobs at regular moments, which must not meet the same step of each round.
      await delay(Math.random() * 1000)
      const bare = await bareStarts.measure()
      await delay(Math.random() * 1000)
      const { user, moments } = atelier
      const start = await startOne(user, events, moments, { cluster: 'Slurm' })
      const own = { start, submission: sbatch.last() }
      await delay(Math.random() * 1000)
      const before = {
        start: await earlier.startOne({ cluster: 'Slurm' }),
        submission: sbatch.last(),
      }
      return { ...own, before, bare, bareIde: await timeBareIde(moments) }
    }
    // Warm up caches and the compiler.
    await round()
    const rounds: Round[] = []
    for (let index = 1; index <= effort.starts; index++) {
      say(`start ${index} of ${effort.starts}`)
      rounds.push(await round())
    }
    events.close()
    await atelier.stop()
    await earlier.stop()
    await stopSlurm()
    const figure = (name: string, valueOf: (round: Round) => number, percent = 50) => ({
      name: `${name}, p${percent}`,
      value: percentile(rounds.map(valueOf), percent),
      unit: 'ms',
    })
    const slurmTime = ({ submission: { called, began } }: SlurmStart) => began - called
    const total = (each: SlurmStart) => overhead(each.start).total - slurmTime(each)
    const compared = (each: Round) =>
      (each.start.active - each.start.clicked - slurmTime(each)) / each.bareIde
    const steps = (name: string, of: (round: Round) => SlurmStart) => {
      const step = (what: string, valueOf: (each: SlurmStart) => number, percent?: number) =>
        figure(what, (each) => valueOf(of(each)), percent)
      return [
        step(name, total),
        step(name, total, 99),
        step(
          '  click until Atelier calls sbatch',
          (each) => each.submission.called - each.start.clicked,
        ),
        step(
          "  the job's script starts until the IDE runs",
          (each) => each.start.executed - each.submission.began,
        ),
        step('  IDE can answer until the browser knows', ({ start }) => overhead(start).after),
      ]
    }
    return {
      benchmark: 'slurm-start',
      title: `slurm-start: ${rounds.length} starts on Slurm of an IDE that is ready at once`,
      unit: 'starts',
      series: [],
      timesOverEarlier: rounds.map((each) => total(each) / total(each.before)),
      figures: [
        {
          name: "a session without Slurm's own time, compared with the bare IDE",
          value: median(rounds.map(compared)),
          unit: 'x',
        },
        figure('the bare IDE in a login shell', ({ bareIde }) => bareIde),
        ...steps('overhead', (each) => each),
        ...steps('overhead of the earlier commit', ({ before }) => before),
        figure("Slurm's own time: sbatch until the script runs", slurmTime),
        figure('  a bare sbatch until its script runs', ({ bare }) => bare),
        figure("the IDE's own time", ({ start }) => start.answering - start.executed),
      ],
    }
  },
}
