// The plugin for Grid Engine. It uses only what the package exports as `atelier/plugin-kit`, so it is also the example
// for other batch systems. docs/administrators/grid-engine.md has its settings.
import type { BatchJob, BatchSystem, ListedJob, Operation, PluginContext } from '../kit/index.ts'
import { Commands } from './commands.ts'
import { Offers } from './offers.ts'
import { errorReason, listedJob, parseQueue } from './qstat.ts'
import { qsubOptions } from './qsub.ts'

/** Grid Engine would run a job again after exit code 99, and keep it in the queue after 100. */
const RESERVED_EXIT_CODES = [99, 100]

/** With `-notify` or a queue's `terminate_method`, a job can handle its removal. The job's shepherd logs the request first. */
const END_CAUSE = `grep -q 'mapped signal .* to signal KILL' "$SGE_JOB_SPOOL_DIR/trace" && echo removal`

/** Grid Engine has no command that sends SIGTERM, so jobs notice `stop` themselves. */
const CONTROLS: Readonly<Record<Exclude<Operation, 'stop'>, readonly string[]>> = {
  suspend: ['qmod', '-sj'],
  resume: ['qmod', '-usj'],
  kill: ['qdel'],
  cancel: ['qdel'],
}

export function gridEngine(context: PluginContext): BatchSystem {
  const commands = new Commands(context)
  const offers = new Offers({ commands, settings: context.settings })
  /** When the running jobs reach their time limits. */
  const deadlines = new Map<string, number>()

  /** Removes a job in the error state. It may have been listed as running, and such a job cannot wait again. */
  async function giveUp({ id, account }: BatchJob): Promise<ListedJob> {
    const reason = errorReason(await commands.query(['qstat', '-j', id]).catch(() => ''))
    await commands.change(['qdel', id], account).catch(() => undefined)
    const message = `Grid Engine could not start the job${reason ? `: ${reason}` : '.'}`
    return { id, owner: account.name, status: 'Failed', message }
  }

  return {
    name: 'Grid Engine',
    idVariable: 'JOB_ID',

    async submit(job) {
      const options = qsubOptions(job, context.settings)
      // A submitted script would be readable for all users in the spool, and start in a login shell.
      const script = await job.scriptFile({
        pollsForStop: true,
        endCause: END_CAUSE,
        reservedExitCodes: RESERVED_EXIT_CODES,
      })
      const words = ['qsub', ...options, '-b', 'y', '-shell', 'no', '/bin/bash', script]
      // A site's submission verifier may print lines before the id.
      return /^\d+$/m.exec(await commands.change(words, job.account))?.[0] ?? ''
    },

    async list(jobs) {
      const users = [...new Set(jobs.map(({ account }) => account.name))].join(',')
      const ids = new Map(jobs.map((job) => [job.id, job]))
      const xml = await commands.query(['qstat', '-xml', '-r', '-s', 'a', '-u', users])
      const queued = parseQueue(xml).filter(({ id }) => ids.has(id))
      const limits = await offers.timeLimits().catch(() => undefined)
      for (const id of deadlines.keys()) if (!ids.has(id)) deadlines.delete(id)
      return Promise.all(
        queued.map(async (each) => {
          const own = ids.get(each.id)
          if (each.state.includes('E') && own?.account.name === each.owner) return giveUp(own)
          const job = listedJob(each, limits?.get(each.queue))
          if (job.endsAt !== undefined) deadlines.set(job.id, job.endsAt)
          return job
        }),
      )
    },

    // qacct is no help here: it reads the accounting of all times for each question.
    async results(jobs) {
      return jobs
        .filter(({ id }) => Date.now() >= (deadlines.get(id) ?? Infinity))
        .map(({ id, account }) => ({
          id,
          owner: account.name,
          status: 'Killed',
          message: 'The job reached its time limit.',
          statusCode: 'TimeLimit',
          interruption: 'removal',
          endsAt: deadlines.get(id),
        }))
    },

    async control({ id, account }, operation) {
      if (operation === 'stop') return
      await commands.change(
        [...CONTROLS[operation], id],
        account,
        /does not exist|invalid queue or job/,
      )
    },

    describe: () => offers.describe(),
  }
}
