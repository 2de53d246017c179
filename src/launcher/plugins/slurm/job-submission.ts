import { z } from 'zod'
import type { Log } from '../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { JobAccounts } from '../kit/job-accounts.ts'
import type { ClusterFeatures } from './cluster-features.ts'
import { noAnswer, type Outcome, type SlurmCommands } from './commands.ts'
import { describeJob } from './job-adoption.ts'
import type { JobFolders } from './job-folders.ts'
import { newAttempt, newJobId } from './job-id.ts'
import { accountOf, type SlurmRecord } from './job-record.ts'
import { jobScript } from './job-script.ts'
import type { JobTable } from './job-table.ts'
import type { QueuedJob } from './listing.ts'
import { newSlurmRecord, sbatchArguments } from './sbatch.ts'
import { choicesOf } from './choices.ts'
import type { Site } from './site.ts'

/** How long sbatch may take, in seconds. It is shorter than the Launcher's time limit for a request. */
const SUBMIT_SECONDS = 15

/** What `JobSubmission` needs. */
export interface JobSubmissionParts {
  readonly accounts: JobAccounts
  readonly commands: SlurmCommands
  readonly features: Pick<ClusterFeatures, 'check'>
  readonly site: Site
  /** The umask of jobs, in octal. */
  readonly umask: string
  readonly log: Log
}

/** What `JobSubmission` needs from the other parts of the plugin. */
interface JobSubmissionContext {
  readonly jobs: JobTable
  readonly folders: JobFolders
  /** Updates all jobs, and resolves with false if Slurm does not answer. */
  readonly refresh: () => Promise<boolean>
  /** Looks for a job that Slurm has forgotten. */
  readonly recall: (id: string) => Promise<void>
}

/**
 * Submits each job once, even if several Launchers try. Its record is on disk before Slurm gets the job, and has no id of Slurm
 * until Slurm has confirmed it. After a submission without an answer, Slurm's queue shows whether it has the job.
 */
export class JobSubmission {
  readonly #parts: JobSubmissionParts & JobSubmissionContext
  readonly #submitting = new Map<string, Promise<void>>()
  /** The jobs for which sbatch is running. */
  readonly #sending = new Set<string>()

  constructor(parts: JobSubmissionParts & JobSubmissionContext) {
    this.#parts = parts
  }

  /**
   * Submits a job as its user and returns its id. Throws a PluginError with a message for the user if Slurm refuses the job or
   * does not answer. The Launcher repeats a submission without an answer, which returns the first job if Slurm has it after
   * all.
   */
  async submit(submitted: SubmittedJob): Promise<string> {
    const account = await this.#parts.accounts.find(submitted.user)
    const id = newJobId(account.uid, submitted)
    const record = newSlurmRecord({ id, attempt: newAttempt() }, submitted, account)
    const running = this.#submitting.get(id) ?? this.#submitOnce(record, submitted)
    this.#submitting.set(id, running)
    await running.finally(() => this.#submitting.delete(id))
    return id
  }

  /** Returns the jobs whose submission got no answer. */
  unconfirmed(): SlurmRecord[] {
    const { jobs } = this.#parts
    return jobs.list().filter(({ id, slurmId }) => slurmId === null && !this.#sending.has(id))
  }

  /**
   * Finds out whether Slurm has a job whose submission got no answer. If the queue does not have it, this takes away the job's
   * permit, so that a submission that arrives late cannot run, and removes the job.
   */
  async confirm(job: SlurmRecord, queue: readonly QueuedJob[]): Promise<void> {
    const { jobs, folders } = this.#parts
    const copies = queue.filter(({ uid, comment }) => uid === job.uid && comment.id === job.id)
    const found = copies.find(({ comment }) => comment.attempt === job.attempt) ?? copies[0]
    if (found !== undefined) {
      jobs.change(job.id, { slurmId: found.slurmId, attempt: found.comment.attempt })
    } else if ((await folders.withdraw(job)) === 'withdrawn') {
      jobs.forget(job.id)
    }
    // Otherwise the job has begun since this look, or its home does not respond. The next look decides.
  }

  /**
   * Submits a job again that Slurm has lost before it began, because its controller was killed just after the submission. Returns
   * `impossible` if the submission is gone or Slurm refuses it now.
   */
  async resubmit(job: SlurmRecord): Promise<'impossible' | undefined> {
    const { commands, folders, jobs, log } = this.#parts
    const attempt = newAttempt()
    // A job that has begun meanwhile has no submission any more, so this comes first.
    if ((await folders.takeOver({ ...job, attempt })) !== 'taken') return undefined
    const stored = parseSubmission(await folders.readSubmission(job))
    if (stored === undefined) return 'impossible'
    // Slurm may give the old id to another job.
    jobs.change(job.id, { attempt, slurmId: LOST })
    const renamed = (text: string) => text.replaceAll(stored.attempt, attempt)
    const options = {
      account: accountOf(job),
      input: renamed(stored.input),
      seconds: SUBMIT_SECONDS,
    }
    const sent = await commands.run('sbatch', stored.args.map(renamed), options)
    if (sent.kind === 'refused') return 'impossible'
    if (sent.kind !== 'done') return undefined
    log.warn({ job: job.id }, 'Slurm had lost a job that had not begun; submitted it again')
    jobs.change(job.id, { slurmId: slurmIdOf(sent) })
    return undefined
  }

  async #submitOnce(record: SlurmRecord, submitted: SubmittedJob): Promise<void> {
    const { commands, features, folders, jobs, site, umask } = this.#parts
    const { id, folder, home, attempt } = record
    const account = accountOf(record)
    const wanted = choicesOf(submitted)
    const input = jobScript(submitted, { folder, home, umask, attempt, site, choices: wanted })
    if (await this.#isKnown(id)) return
    const choices = await features.check(wanted, account)
    const args = sbatchArguments(record, choices, site)
    const submission = JSON.stringify({ attempt, args, input })
    const content = { description: describeJob(record), submission }
    if ((await folders.create(record, content)) === 'exists') {
      if (await this.#isSubmittedElsewhere(record)) return
    }
    this.#sending.add(id)
    jobs.add(record)
    const sent = await commands
      .run('sbatch', args, { account, input, seconds: SUBMIT_SECONDS })
      .finally(() => this.#sending.delete(id))
    await this.#conclude(record, sent)
  }

  /** Returns whether this Launcher has already submitted the job. Throws a PluginError if that is not certain. */
  async #isKnown(id: string): Promise<boolean> {
    const { jobs, refresh } = this.#parts
    if (jobs.get(id) === undefined) return false
    if (jobs.get(id)?.slurmId === null) await refresh()
    const known = jobs.get(id)
    if (known?.slurmId === null) throw noAnswer()
    return known !== undefined
  }

  /**
   * Returns whether another Launcher has submitted the job. If Slurm does not have it, this attempt takes over the permit. Throws
   * a PluginError if neither is certain.
   */
  async #isSubmittedElsewhere(record: SlurmRecord): Promise<boolean> {
    const { jobs, folders, refresh, recall } = this.#parts
    if (!(await refresh())) throw noAnswer()
    if (jobs.get(record.id)) return true
    const permit = await folders.takeOver(record)
    if (permit === 'taken') return false
    if (permit === 'begun') await recall(record.id)
    if (jobs.get(record.id)) return true
    throw noAnswer()
  }

  async #conclude(record: SlurmRecord, sent: Outcome): Promise<void> {
    const { jobs, folders, refresh, log } = this.#parts
    if (sent.kind === 'done') {
      return jobs.change(record.id, { slurmId: slurmIdOf(sent) })
    }
    if (sent.kind === 'unknown') {
      log.warn({ job: record.id, reason: sent.message }, 'Slurm did not confirm a job')
      await refresh()
      if (jobs.get(record.id)?.slurmId) return
      throw noAnswer()
    }
    jobs.forget(record.id)
    await folders.withdraw(record)
    if (sent.kind === 'unreached') throw noAnswer()
    throw new PluginError(PLUGIN_ERROR.invalidRequest, `Slurm refused the job: ${sent.message}`)
  }
}

/** Stands for Slurm's id of a job that Slurm has lost. No job has this id. */
const LOST = '0'

const storedSubmission = z.object({
  attempt: z.string().min(10),
  args: z.array(z.string()),
  input: z.string(),
})

function parseSubmission(text = ''): z.infer<typeof storedSubmission> | undefined {
  try {
    return storedSubmission.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

function slurmIdOf({ stdout }: { readonly stdout: string }): string {
  // With several clusters, the name of the cluster follows the id.
  const [slurmId = ''] = stdout.trim().split(';')
  return slurmId
}
