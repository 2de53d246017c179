import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { median } from '../report/statistics.ts'
import { postJson, submitSweep } from '../queue/submit.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import type { BenchCase } from './bench-case.ts'

const [SHORT, LONG] = [100, 10_000]
const SETTLE_MS = 5000

/** Measures submissions behind a short and a long queue, in turns. They name a command, because the check of a script would hide the cost of the queue. */
export const longQueueCase: BenchCase = {
  name: 'long-queue',
  async run({ workplace, effort, say }) {
    say('starting a whole Atelier')
    const limits = `limits."*"={ jobs = 1, jobs_waiting = ${2 * LONG} }`
    const atelier = await startWholeAtelier(workplace, undefined, [
      'api.requests_per_minute=1000000',
      limits,
      'jobs.commands.wait={ exe = "/bin/true" }',
    ])
    const { user } = atelier
    const script = join(atelier.moments, 'hold.sh')
    writeFileSync(script, 'sleep 3600\n', { mode: 0o644 })
    const holder = await postJson(user, '/jobs', { script })
    const msBehind = async (waiting: number) => {
      const sweep = await submitSweep(user, script, waiting)
      await delay(SETTLE_MS)
      const ids = []
      const began = performance.now()
      for (let count = 0; count < effort.jobs; count++)
        ids.push(await postJson(user, '/jobs', { command: 'wait' }))
      const ms = (performance.now() - began) / effort.jobs
      await postJson(user, `/sweeps/${sweep}/stop`, {})
      for (const id of ids) await postJson(user, `/jobs/${id}/stop`, {})
      return ms
    }
    await msBehind(SHORT)
    const rounds = []
    for (let round = 1; round <= effort.rounds; round++) {
      say(`round ${round} of ${effort.rounds}`)
      rounds.push({ short: await msBehind(SHORT), long: await msBehind(LONG) })
    }
    await postJson(user, `/jobs/${holder}/stop`, { force: true })
    await delay(SETTLE_MS)
    await atelier.stop()
    return {
      benchmark: 'long-queue',
      title: 'long-queue: submissions behind waiting jobs',
      unit: 'submissions',
      series: [],
      figures: [
        {
          name: 'behind 10,000 compared with 100',
          value: median(rounds.map(({ short, long }) => long / short)),
          unit: 'x',
        },
        {
          name: 'a submission behind 100',
          value: median(rounds.map(({ short }) => short)),
          unit: 'ms',
        },
      ],
    }
  },
}
