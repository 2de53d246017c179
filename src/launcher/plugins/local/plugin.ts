import { hostname, networkInterfaces } from 'node:os'
import { geteuid } from 'node:process'
import { serverMemory, shareMemory } from '../../../system/linux/memory-shares.ts'
import { GPU_LIMIT } from '../../service/job.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type PluginResponse } from '../kit/responses.ts'
import { readPluginConfig, servePlugin, type ServerOptions } from '../kit/plugin-server.ts'
import { ownCgroupPaths, ownTrackingCgroup, unenforcedLimits } from './cgroup-paths.ts'
import { GpuAssignments } from './gpus/assignments.ts'
import { DeviceCgroups } from './gpus/device-cgroups.ts'
import { GpuWatch } from './gpus/gpu-watch.ts'
import { NvidiaSmi } from './gpus/nvidia-smi.ts'
import type { ImageSettings } from './images/job-image.ts'
import { type Login, PLAIN_LOGIN } from './job-command.ts'
import { JobCgroups } from './job-cgroups.ts'
import { type JobDetails, LIMIT_TYPES, requireRunning } from '../kit/job-record.ts'
import { PamSessions } from './pam-sessions.ts'
import { JobAccounts } from '../kit/job-accounts.ts'
import { LocalJobs } from './jobs.ts'
import { JobUsage } from './job-usage.ts'
import { jobOutput } from './job-output.ts'
import { servedPorts } from '../kit/served-ports.ts'
import { cgroupOfScratch, TrackingCgroups, UnitCgroups } from './tracking-cgroups.ts'
import { diskProblem, HomesCheck } from './start-needs.ts'

export interface LocalPluginOptions extends ServerOptions {
  /** The directory for jobs. As root, all accounts must be able to enter the directories above it. */
  readonly scratchPath: string
  /** The only account that may have jobs. By default, all accounts except root and system accounts may. */
  readonly user?: string | undefined
  /** Accounts with a smaller uid are system accounts, which cannot have jobs. Default 1 000. */
  readonly minimumUid?: number | undefined
  /**
   * The account of the nodes, which connect to the jobs' sockets. Its group has access to them, and it cannot have jobs
   * itself. Without it, only our own account has access.
   */
  readonly serverUser?: string | undefined
  /** How jobs switch to their accounts. By default, they open no PAM sessions. */
  readonly login?: Login | undefined
  /** How many hours ended jobs are kept. Default 24. */
  readonly jobExpiryHours?: number | undefined
  /** A copy of /proc/self/cgroup from the systemd unit for jobs. By default, jobs stay in our own cgroups. */
  readonly unitCgroupFile?: string | undefined
  /** Whether jobs share all GPUs, which is the default, get those that they ask for, or get none. */
  readonly gpus?: 'share' | 'assign' | 'deny' | undefined
  /** The program that lists and measures GPUs. */
  readonly nvidiaSmi?: string | undefined
  /** Without it, or without root, jobs cannot run in images. */
  readonly images?: ImageSettings | undefined
  /** The plugin's own configuration file, read at the start and on request of the Launcher. */
  readonly configFile?: string | undefined
}

const LIMITS = LIMIT_TYPES.map((type) => ({ type }))
const HOUR = 3_600_000
/** The time between two reports on a job's resource usage, in ms. */
const USAGE_MS = 5000

/** Runs jobs on this server for a Launcher until its requests end. Throws a ProtocolError for an invalid request. */
export async function runLocalPlugin(options: LocalPluginOptions): Promise<void> {
  const { log, configFile, jobExpiryHours } = options
  const expiryMs = () =>
    // The configuration file overrides the flag.
    (readPluginConfig(configFile).jobExpiryHours ?? jobExpiryHours ?? 24) * HOUR
  const gpus = gpuAssignments(options)
  const jobs = localJobs(options, expiryMs(), gpus)
  const marker = options.login?.homeMarker
  const homes = marker === undefined ? undefined : new HomesCheck(marker)
  const startProblem = () => homes?.problem() ?? diskProblem(options.scratchPath)
  // Begins the first check, so that a node finds its result.
  homes?.problem()
  await servePlugin(options, {
    start: () => jobs.start(),
    stop: () => jobs.stop(),
    listen: (listener) => jobs.listen(({ record }) => listener(record)),
    submit: async (job) => (await jobs.submit(job)).record,
    requested: (request) => jobs.requested(request).map(({ record }) => record),
    control: (request, operation) => jobs.find(request).control(operation),
    find: (request) => jobs.find(request).record,
    output: jobOutput(jobs),
    usage: new JobUsage({ jobs, gpus, interval: USAGE_MS, log }),
    network: (request) => network(jobs, request),
    clusterInfo: ({ username }) => ({
      ...CLUSTER_INFO,
      ...gpuInfo(gpus, username),
      ...(username === '*' && { startProblem: startProblem() }),
      unenforcedLimits: unenforcedLimits(ownCgroupPaths(options.unitCgroupFile)),
    }),
    reload: () => jobs.keepFor(expiryMs()),
  })
}

function gpuAssignments(options: LocalPluginOptions): GpuAssignments | undefined {
  const { log, scratchPath, unitCgroupFile: file, gpus = 'share', nvidiaSmi } = options
  if (gpus === 'share') return undefined
  const unit = new UnitCgroups({ file, log })
  const smi = new NvidiaSmi({ program: nvidiaSmi ?? 'nvidia-smi', cgroups: () => unit.folders() })
  const watch = gpus === 'assign' ? new GpuWatch({ smi, log }) : undefined
  const cgroups = new DeviceCgroups({ scratchPath, unitFile: file })
  return new GpuAssignments({ watch, cgroups, log })
}

/** Returns the features that come with GPUs. Single users do not learn about the jobs of others. */
function gpuInfo(gpus: GpuAssignments | undefined, username: string): object {
  const localGpus = gpus?.report()
  if (localGpus === undefined) return {}
  const limit = { type: GPU_LIMIT, maxValue: String(localGpus.devices.length) }
  return { resourceLimits: [...LIMITS, limit], ...(username === '*' && { localGpus }) }
}

function localJobs(
  options: LocalPluginOptions,
  expiryMs: number,
  gpus: GpuAssignments | undefined,
): LocalJobs {
  const { log, scratchPath, unitCgroupFile: unit } = options
  const ownUid = geteuid?.() ?? -1
  const places = ownCgroupPaths(unit)
  // Without a limit, one of several users could make the kernel kill the programs of the others.
  const needsDefault =
    ownUid === 0 && options.user === undefined && !unenforcedLimits(places).includes('memory')
  return new LocalJobs({
    scratchPath,
    ownUid,
    defaultMemoryMib: needsDefault ? shareMemory(serverMemory() / 2 ** 20).eachMib : undefined,
    accounts: new JobAccounts({
      ownUid,
      onlyUser: options.user,
      minimumUid: options.minimumUid ?? 1000,
      serverUser: options.serverUser,
    }),
    cgroups: new JobCgroups({
      places,
      name: cgroupOfScratch(scratchPath),
    }),
    tracking: new TrackingCgroups({ place: ownTrackingCgroup(unit), scratchPath, log }),
    unit: new UnitCgroups({ file: unit, log }),
    sessions: new PamSessions({ login: options.login ?? PLAIN_LOGIN, log }),
    gpus,
    images: ownUid === 0 ? options.images : undefined,
    expiryMs,
    log,
  })
}

function network(jobs: LocalJobs, request: RequestOf<8>): PluginResponse {
  const job = jobs.find(request)
  const { id, details } = requireRunning(job.record)
  const answer = networkResponse(jobs.socket(id), details)
  return request.ports ? { ...answer, ports: servedPorts(job) } : answer
}

/** Returns the response with a job's addresses: `socket`, and the ports from its submission. */
export function networkResponse(socket: string, { exposedPorts = [] }: JobDetails): PluginResponse {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  // There is no container, so the job itself listens on a published port.
  const ports = exposedPorts.map(
    ({ targetPort, publishedPort }) => `tcp:${hostname()}:${publishedPort ?? targetPort}`,
  )
  return {
    messageType: RESPONSE.network,
    host: hostname(),
    ipAddresses: addresses.filter(({ internal }) => !internal).map(({ address }) => address),
    endpoints: [`unix:${socket}`, ...ports],
  }
}

/** The features of this Launcher cluster. It runs commands and has no options. */
const CLUSTER_INFO: PluginResponse = {
  messageType: RESPONSE.clusterInfo,
  supportsContainers: false,
  supportsInitContainers: false,
  containersUseHostNetwork: false,
  allowUnknownImages: false,
  config: [],
  placementConstraints: [],
  resourceLimits: LIMITS,
  resourceProfiles: [],
}
