import { lookup } from 'node:dns/promises'
import { env, geteuid } from 'node:process'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import { RESPONSE } from '../../../service/protocol.ts'
import { type PluginResponse } from '../responses.ts'
import type { BatchSystem, PluginContext } from '../batch-system.ts'
import { JobAccounts } from '../job-accounts.ts'
import {
  type ClusterPluginOptions,
  invalidConfig,
  readPluginConfig,
  readSettings,
  servePlugin,
} from '../plugin-server.ts'
import { AccountCommands } from './commands.ts'
import { BatchJobs } from './jobs.ts'
import { JobOutput } from './job-output.ts'
import { noResponseError, toPluginError } from './deps.ts'
import { reportedRecord } from './record.ts'
import { JobUsage } from './job-usage.ts'
import { requireRunning } from '../job-record.ts'

export interface BatchPluginOptions extends ClusterPluginOptions {
  /** The directory for the records of jobs. */
  readonly scratchPath: string
  /** The umask of jobs; see `StartOptions`. */
  readonly umask?: string | undefined
}

/** Creates the batch system of a plugin. Atelier's own plugins get more than the public context. */
export type CreateSystem = (
  context: PluginContext & { readonly accounts: JobAccounts },
) => BatchSystem<SubmittedJob>

const HOUR = 3_600_000
const POLL_SECONDS = '2'
const MIN_POLL_SECONDS = 0.1

/** Runs jobs on a batch system for a Launcher until its requests end. Throws for invalid settings and requests. */
export async function serveBatchSystem(
  options: BatchPluginOptions,
  create: CreateSystem,
): Promise<void> {
  const { log, configFile, user: onlyUser, minimumUid, serverUser } = options
  const settings = readSettings(configFile)
  const expiryMs = () =>
    (readPluginConfig(configFile).jobExpiryHours ?? options.jobExpiryHours) * HOUR
  const own = { path: env['PATH'], ownUid: geteuid?.() ?? -1 }
  const accounts = new JobAccounts({ ownUid: own.ownUid, onlyUser, minimumUid, serverUser })
  const systemCommands = new AccountCommands(own)
  const system = create({ settings, accounts, log, run: (...args) => systemCommands.run(...args) })
  const commands = new AccountCommands({ ...own, inHomes: true })
  const times = { expiryMs: expiryMs(), interval: pollInterval(settings) }
  const jobs = new BatchJobs({ ...options, ...times, system, accounts, commands })
  await servePlugin(options, {
    start: () => jobs.start(),
    stop: () => jobs.stop(),
    listen: (listener) => jobs.listen((job) => listener(reportedRecord(job))),
    submit: async (job) => reportedRecord(await jobs.submit(job)),
    recall: (request) => jobs.recall(request),
    requested: (request) => jobs.requested(request).map(reportedRecord),
    control: (request, operation) => jobs.control(request, operation),
    find: (request) => jobs.find(request),
    output: new JobOutput({ system, jobs, commands }),
    usage: new JobUsage({ system, jobs, commands, log }),
    network: async (request) => {
      const { host } = requireRunning(jobs.find(request))
      const ipAddresses = await (system.addresses?.(host) ?? resolved(host))
      return { messageType: RESPONSE.network, host, ipAddresses }
    },
    clusterInfo: ({ username }) => clusterInfo(system, username),
    reload: () => jobs.keepFor(expiryMs()),
  })
}

/** Returns the pause between two looks while jobs are likely to change, in ms. Throws a PluginConfigError. */
export function pollInterval(settings: ReadonlyMap<string, string>): number {
  const value = settings.get('poll-interval-seconds') || POLL_SECONDS
  if (Number(value) >= MIN_POLL_SECONDS && Number(value) <= 3600) return Number(value) * 1000
  const message = `poll-interval-seconds must be a number from ${MIN_POLL_SECONDS} to 3600, not “${value}”.`
  throw invalidConfig(message)
}

async function resolved(host: string): Promise<string[]> {
  const found = await lookup(host, { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}

async function clusterInfo(
  system: BatchSystem<SubmittedJob>,
  user: string,
): Promise<PluginResponse> {
  const description = await system.describe?.(user).catch((error: unknown) => {
    throw toPluginError(error) ?? noResponseError(system)
  })
  return {
    supportsContainers: false,
    supportsInitContainers: false,
    allowUnknownImages: false,
    config: [],
    placementConstraints: [],
    queues: [],
    resourceLimits: [],
    resourceProfiles: [],
    ...description,
    messageType: RESPONSE.clusterInfo,
  }
}
