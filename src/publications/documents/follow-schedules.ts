import type { Audit } from '../../audit/audit-event.ts'
import type { Outbox } from '../../deliveries/mail/outbox.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { Task } from '../../system/task.ts'
import { refusalOf, toProblem } from '../apps/reconcile-apps.ts'
import type { KnownPublications } from '../known-publications.ts'
import type { PublicationStore } from '../publication-store.ts'
import { publicationPage } from '../publication.ts'
import type { Bundle, Publisher } from '../publisher.ts'

/** A user can pause the file server, which must not hold up the results of others. */
const READ_MS = 10 * 60_000

/** Reads the report or notebook of a job as its user, for as long as `use` runs. */
export type WithResult = <T>(
  job: WorkbenchJob,
  options: { readonly showsCode: boolean; readonly signal?: AbortSignal },
  use: (bundle: Bundle) => Promise<T>,
) => Promise<T>

interface FollowSchedulesDeps {
  readonly store: Pick<PublicationStore, 'newResults' | 'noteResult'>
  readonly known: Pick<KnownPublications, 'all' | 'read'>
  readonly jobs: Pick<JobStore, 'get'>
  readonly publisher: Pick<Publisher, 'publish'>
  readonly withResult: WithResult
  /** Queues a mail, if the site sends any. */
  readonly mail: Outbox['add']
  readonly audit: Audit
  readonly onError: (error: unknown, id: string) => void
}

/** Publishes the newest good result of each schedule that a publication follows. */
export class FollowSchedules implements Task {
  readonly name = 'publish-results'
  readonly period = 10_000
  readonly #deps: FollowSchedulesDeps
  readonly #busy = new Set<string>()

  constructor(deps: FollowSchedulesDeps) {
    this.#deps = deps
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, known, onError } = this.#deps
    if (known.all().every(({ schedule }) => schedule === null)) return
    for (const { id, job } of await store.newResults()) {
      if (this.#busy.has(id)) continue
      this.#busy.add(id)
      this.#publish(id, job, AbortSignal.any([signal, AbortSignal.timeout(READ_MS)]))
        .catch((error: unknown) => signal.aborted || onError(error, id))
        .finally(() => this.#busy.delete(id))
    }
  }

  async #publish(id: string, jobId: string, signal: AbortSignal): Promise<void> {
    const { store, known, jobs, publisher, withResult, mail, audit } = this.#deps
    const [publication, job] = [await known.read(id), await jobs.get(jobId)]
    if (publication === undefined || job?.user !== publication.user) return
    const { user, name, scheduleShowsCode: showsCode } = publication
    try {
      const published = await withResult(job, { showsCode, signal }, (bundle) =>
        publisher.publish({ id, user, name, scheduledJob: jobId }, bundle),
      )
      if (published === undefined) return
      const details = { publication: id, job: jobId, means: 'schedule' }
      audit.record({ action: 'publication.published', user, details })
    } catch (error) {
      const message = `The result of job ${jobId} was not published. ${refusalOf(error)}`
      await store.noteResult(id, jobId, toProblem(message))
      await mail({
        occasion: `${id} ${new Date().toISOString().slice(0, 10)}`,
        user,
        kind: 'publications',
        subject: `“${name}” lacks the newest result of its schedule`,
        lines: ['Its readers still see the previous one. Its page has the reason.'],
        page: publicationPage(id),
      })
    }
  }
}
