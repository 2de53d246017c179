import type { ApiClient } from './api-client.ts'
import type { ConfigOptions } from '../options/config-options.ts'
import { connect } from './connect.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { OwnJobs } from './own-jobs.ts'
import { OwnSweeps } from './own-sweeps.ts'
import type { UserOption } from '../options/user-option.ts'

export type Options = ConfigOptions & JsonOption & UserOption

export interface JobClients {
  readonly api: ApiClient
  readonly jobs: OwnJobs
  readonly sweeps: OwnSweeps
}

/** Connects to the server. Throws like `connect`. */
export async function connectJobs(context: CliContext, options: Options): Promise<JobClients> {
  return jobClients(await connect(context, options))
}

export function jobClients(client: ApiClient): JobClients {
  return { api: client, jobs: new OwnJobs({ client }), sweeps: new OwnSweeps({ client }) }
}
