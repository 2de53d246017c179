import type { Log } from '../../../../log.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import { type BatchSystem, Refusal } from '../batch-system.ts'
import type { JobAccounts } from '../job-accounts.ts'
import type { JobFolders } from './folders.ts'
import { markOf } from './job-id.ts'
import type { Poller } from './poller.ts'
import { accountOf, type BatchRecord, hasOwner } from './record.ts'
import type { JobTable } from './table.ts'

/** What the classes that manage the life of jobs share. */
export interface BatchDeps {
  readonly system: BatchSystem<SubmittedJob>
  readonly accounts: JobAccounts
  readonly jobs: JobTable
  readonly folders: JobFolders
  readonly poller: Poller
  readonly log: Log
}

/** Returns the error of a request that the batch system did not answer. The Launcher may repeat the request. */
export function noResponseError({ name }: Pick<BatchSystem, 'name'>): PluginError {
  return new PluginError(PLUGIN_ERROR.timeout, `${name} does not answer.`)
}

/** Returns the error for the Launcher if a plugin has refused a request, and undefined for all other errors. */
export function toPluginError(error: unknown): PluginError | undefined {
  if (error instanceof Refusal) return invalidRequest(error.message)
  const isRefused = error instanceof PluginError && error.errorCode !== PLUGIN_ERROR.timeout
  return isRefused ? error : undefined
}

/** Returns the id of an attempt to submit a job, by its mark. Throws a PluginError if the batch system does not answer. */
export async function searchId(
  { system, log }: Pick<BatchDeps, 'system' | 'log'>,
  job: BatchRecord,
): Promise<string | undefined> {
  const found = await system.search?.(accountOf(job)).catch((error: unknown) => {
    log.warn({ err: error, job: job.id }, 'Cannot search for a job')
    throw noResponseError(system)
  })
  return found?.find((each) => each.mark === markOf(job) && hasOwner(each, job))?.id
}
