import { randomBytes } from 'node:crypto'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import {
  type Account,
  type BatchJob,
  type BatchSystem,
  type ClusterDescription,
  type Command,
  type ListedJob,
  type NewJob,
  type Operation,
  Refusal,
  type Runs,
  Unreachable,
} from '../kit/batch-system.ts'
import { parseChoices, parseRuns } from './choices.ts'
import type { ClusterFeatures } from './cluster-features.ts'
import { parseNotice, type Outcome, type SlurmCommands } from './commands.ts'
import { slurmEndCause, slurmScriptOptions } from './job-script.ts'
import { jobState } from './job-state.ts'
import {
  ACCOUNTING_FORMAT,
  type OwnedJob,
  parseAccounting,
  parseQueue,
  type QueuedJob,
  queueFormat,
} from './listing.ts'
import type { NodeAddresses } from './node-addresses.ts'
import { sbatchArguments } from './sbatch.ts'
import type { Site } from './site.ts'
import { applyVerdicts } from './verdicts.ts'
import { fittingTimeSentence, mayWaitForReservation } from './reservations.ts'

/** How long sbatch may take, in seconds. It is shorter than the Launcher's time limit for a request. */
const SUBMIT_SECONDS = 15
/** How long squeue may take, in seconds. A busy controller is slow, and its late answer is as good as an early one. */
const LIST_SECONDS = 60

/** The arguments of scancel. With --full, a signal reaches the job's script and all its processes. */
const SCANCEL: Readonly<Record<Operation, readonly string[]>> = {
  suspend: ['--full', '--signal=STOP'],
  resume: ['--full', '--signal=CONT'],
  stop: ['--full', '--signal=TERM'],
  kill: ['--full', '--signal=KILL'],
  cancel: ['--state=PENDING'],
}

/** The errors after which squeue may list too few jobs and still exit with 0. Others, such as about slurm.conf, are harmless. */
const INCOMPLETE = /Invalid user|slurm_load_jobs error/

interface SlurmDeps {
  readonly commands: SlurmCommands
  readonly features: Pick<ClusterFeatures, 'check' | 'respond'>
  readonly addresses: Pick<NodeAddresses, 'find'>
  readonly site: Site
}

/** Slurm for the kit, through Slurm's own commands. */
export class Slurm implements BatchSystem<SubmittedJob> {
  readonly name = 'Slurm'
  readonly idVariable = 'SLURM_JOB_ID'
  /** A controller that is killed may not have saved its latest jobs. */
  readonly losesJobs = true
  readonly #deps: SlurmDeps

  constructor(deps: SlurmDeps) {
    this.#deps = deps
  }

  async submit(job: NewJob<SubmittedJob>): Promise<{ id: string; notice: string }> {
    const { commands, features, site } = this.#deps
    const { request, account } = job
    const wanted = parseChoices(request)
    const place = { home: account.home, site, choices: wanted }
    const input = job.script({
      ...slurmScriptOptions(request, place),
      endCause: slurmEndCause(job.stderr),
    })
    const args = sbatchArguments(job, await features.check(wanted, account), site)
    const sent = await commands.run('sbatch', args, { account, input, seconds: SUBMIT_SECONDS })
    if (sent.kind === 'refused') throw new Refusal(`Slurm refused the job: ${sent.message}`)
    // With several clusters, the name of the cluster follows the id.
    const id = /^\d+(?=;|$)/m.exec(outputOf(sent))?.[0] ?? ''
    return { id, notice: sent.kind === 'done' ? parseNotice(sent.stderr) : '' }
  }

  runs(request: SubmittedJob): Runs | undefined {
    return parseRuns(parseChoices(request))
  }

  /** Slurm also lists jobs that have ended in the last minutes. */
  async list(jobs: readonly BatchJob[]): Promise<ListedJob[]> {
    const listed = await this.#squeue(`--jobs=${idsOf(jobs)}`)
    // The id of a lost job may belong to the job of another user by now.
    const owners = new Set(jobs.map(({ id, account }) => `${id} ${account.uid}`))
    const ours = listed.filter(({ slurmId, uid }) => owners.has(`${slurmId} ${uid}`))
    const judged = await applyVerdicts(ours, this.#deps.commands)
    const reservations = judged.some(mayWaitForReservation) ? await this.#reservations() : ''
    return judged.map((job) => {
      const plain = listedJob(job)
      if (!mayWaitForReservation(job)) return plain
      const advice = fittingTimeSentence(reservations, job.timeLimitSeconds, Date.now())
      return { ...plain, message: `${plain.message} ${advice}`.trim() }
    })
  }

  async search({ uid }: Account): Promise<ListedJob[]> {
    return (await this.#squeue(`--user=${uid}`)).map(listedJob)
  }

  async results(jobs: readonly BatchJob[]): Promise<ListedJob[]> {
    const which = ['--allocations', '--noheader', '--parsable2', `--jobs=${idsOf(jobs)}`]
    const shown = await this.#deps.commands.run('sacct', [
      ...which,
      `--format=${ACCOUNTING_FORMAT}`,
    ])
    // Slurm refuses if it has no accounting database.
    return shown.kind === 'refused' ? [] : parseAccounting(outputOf(shown)).map(listedJob)
  }

  async control({ id, account, task }: BatchJob, operation: Operation): Promise<void> {
    const args = task === undefined ? [...SCANCEL[operation], id] : [`${id}_${task}`]
    const sent = await this.#deps.commands.run('scancel', args, { account })
    // Slurm refuses if the job has just ended, which the next look shows.
    if (sent.kind !== 'refused') outputOf(sent)
  }

  describe(user: string): Promise<ClusterDescription> {
    return this.#deps.features.respond(user)
  }

  addresses(host: string): Promise<readonly string[]> {
    return this.#deps.addresses.find(host)
  }

  inside({ id }: BatchJob, program: readonly string[]): Command {
    const { commands } = this.#deps
    const step = ['--overlap', '--quiet', '--nodes=1', '--ntasks=1', `--jobid=${id}`]
    const words = [commands.path('srun'), ...step, ...program]
    return { words, environment: commands.identity().env }
  }

  async #reservations(): Promise<string> {
    const shown = await this.#deps.commands.run('scontrol', ['--oneliner', 'show', 'reservation'])
    return shown.kind === 'done' ? shown.stdout : ''
  }

  async #squeue(filter: string): Promise<QueuedJob[]> {
    const mark = randomBytes(12).toString('hex')
    // Other users can see arguments, but not the environment.
    const options = { environment: { SQUEUE_FORMAT2: queueFormat(mark) }, seconds: LIST_SECONDS }
    const args = ['--noheader', '--all', '--array', '--states=all', filter]
    const shown = await this.#deps.commands.run('squeue', args, options)
    // A single unknown id is an error, although several are not.
    if (shown.kind === 'refused' && shown.message.includes('Invalid job id specified')) return []
    if (shown.kind === 'done' && INCOMPLETE.test(shown.stderr)) throw new Error(shown.stderr)
    return parseQueue(outputOf(shown), mark)
  }
}

const INTERRUPTIONS: Readonly<Record<string, ListedJob['interruption']>> = {
  NODE_FAIL: 'node-failure',
  CANCELLED: 'removal',
}

export function listedJob(job: OwnedJob): ListedJob {
  const { status, statusMessage: message, statusCode, exitCode } = jobState(job)
  const { slurmId: id, uid: owner, host, mark, task, requeues } = job
  const { startsAt, endsAt, timeLimitSeconds } = job
  const times = { startsAt, endsAt, timeLimitSeconds }
  const result = {
    statusCode,
    exitCode: exitCode ?? undefined,
    interruption: INTERRUPTIONS[job.state],
  }
  return { id, owner, host, mark, task, requeues, status, message, ...times, ...result }
}

function idsOf(jobs: readonly BatchJob[]): string {
  // One id that is not a number would fail the request for all jobs.
  const numbers = jobs.map(({ id }) => id).filter((id) => /^[1-9]\d{0,8}$/.test(id))
  return [...new Set(numbers)].join(',') || '1'
}

function outputOf(outcome: Outcome): string {
  if (outcome.kind === 'done') return outcome.stdout
  throw outcome.kind === 'unreached' ? new Unreachable(outcome.message) : new Error(outcome.message)
}
