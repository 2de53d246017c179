import { env, execPath, geteuid } from 'node:process'
import { RESPONSE } from '../../service/protocol.ts'
import { Answers } from '../kit/answers.ts'
import { JobAccounts } from '../kit/job-accounts.ts'
import { Metrics } from '../kit/metrics.ts'
import { type ClusterPluginOptions, servePlugin } from '../kit/plugin-server.ts'
import { ClusterFeatures } from './cluster-features.ts'
import { SlurmCommands } from './commands.ts'
import { reportedRecord } from './job-record.ts'
import { SlurmJobs } from './jobs.ts'
import { NodeAddresses } from './node-addresses.ts'
import { OutputStream } from './output-stream.ts'
import { readSlurmConfig } from './plugin-config.ts'
import { UsageStream } from './usage-stream.ts'

/** The options of the Slurm plugin. */
interface SlurmPluginOptions extends ClusterPluginOptions {
  /** The directory for the records of jobs. */
  readonly scratchPath: string
  /** The directory of Atelier, which is the same on compute nodes unless the configuration file says otherwise. */
  readonly installation: string
  /** The umask of jobs, in octal. */
  readonly umask: string
}

const HOUR = 3_600_000
const POLL_SECONDS = 2

/** Runs jobs on a Slurm cluster for a Launcher until its requests end. Throws a ProtocolError for an invalid request. */
export async function runSlurmPlugin(options: SlurmPluginOptions): Promise<void> {
  const { log, configFile } = options
  const config = readSlurmConfig(configFile)
  const expiryMs = () =>
    (readSlurmConfig(configFile).jobExpiryHours ?? options.jobExpiryHours) * HOUR
  const ownUid = geteuid?.() ?? -1
  const commands = new SlurmCommands({
    binPath: config.binPath,
    slurmConf: config.slurmConf ?? env['SLURM_CONF'],
    path: env['PATH'],
    ownUid,
  })
  const accounts = new JobAccounts({
    ownUid,
    onlyUser: options.user,
    minimumUid: options.minimumUid,
    serverUser: options.serverUser,
  })
  const installation = config.site.installation ?? options.installation
  // The package has its own Node, which is in the same place of each installation.
  const ownNode = execPath.startsWith(`${options.installation}/`)
    ? installation + execPath.slice(options.installation.length)
    : execPath
  const site = { ...config.site, installation, nodeProgram: config.site.nodeProgram ?? ownNode }
  const features = new ClusterFeatures({ accounts, commands, site })
  const jobs = new SlurmJobs({
    scratchPath: options.scratchPath,
    accounts,
    commands,
    features,
    site,
    umask: options.umask,
    expiryMs: expiryMs(),
    interval: (config.pollSeconds ?? POLL_SECONDS) * 1000,
    log,
  })
  const answers = new Answers({ output: options.stdout })
  const addresses = new NodeAddresses({ commands })
  const outputs = new OutputStream({ jobs, commands, answers })
  const usages = new UsageStream({ jobs, commands, answers, log })
  await servePlugin({
    stdin: options.stdin,
    answers,
    metrics: new Metrics({ answers, interval: options.metricsIntervalSeconds * 1000, log }),
    pluginName: options.pluginName,
    maxMessageBytes: options.maxMessageBytes,
    log,
    jobs: {
      start: () => jobs.start(),
      stop: () => jobs.stop(),
      stopStreams: () => {
        outputs.stop()
        usages.stop()
      },
      listen: (listener) => jobs.listen((job) => listener(reportedRecord(job))),
      submit: async (job) => reportedRecord(await jobs.submit(job)),
      recall: (request) => jobs.recall(request),
      requested: (request) => jobs.requested(request).map(reportedRecord),
      control: (request, operation) => jobs.control(request, operation),
      output: (request) => outputs.handle(request),
      usage: (request) => usages.handle(request),
      endUsage: (job) => usages.end(job),
      network: async (request) => {
        const { host } = jobs.findRunning(request)
        return { messageType: RESPONSE.network, host, ipAddresses: await addresses.find(host) }
      },
      clusterInfo: ({ username }) => features.answer(username),
      reload: () => jobs.keepFor(expiryMs()),
    },
  })
}
