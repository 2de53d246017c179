import type { ApiClient } from './api-client.ts'
import type { ConfigOptions } from '../options/config-options.ts'
import { connect } from './connect.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { OwnJobs } from './own-jobs.ts'
import type { UserOption } from '../options/user-option.ts'

export type Options = ConfigOptions & JsonOption & UserOption

export interface JobClients {
  readonly api: ApiClient
  readonly jobs: OwnJobs
}

/** Connects to the server. Throws like `connect`. */
export async function connectJobs(context: CliContext, options: Options): Promise<JobClients> {
  const client = await connect(context, options)
  return { api: client, jobs: new OwnJobs({ client }) }
}
