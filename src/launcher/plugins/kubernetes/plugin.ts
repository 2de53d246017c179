import { env } from 'node:process'
import { RESPONSE } from '../../service/protocol.ts'
import { JobAccounts } from '../kit/job-accounts.ts'
import { type ClusterPluginOptions, servePlugin } from '../kit/plugin-server.ts'
import { KubernetesApi, readKubeConfig } from './api.ts'
import { clusterResponse } from './cluster-features.ts'
import { KubernetesJobs } from './jobs.ts'
import { JobOutput } from './job-output.ts'
import { readKubernetesConfig, settingsFor } from './plugin-config.ts'
import { JobUsage } from './job-usage.ts'
import { userGroups } from './user-groups.ts'
import { homeWarning, storageOf } from './user-mounts.ts'

const HOUR = 3_600_000
const WATCH_SECONDS = 40
const USAGE_INTERVAL = 10_000

/** Runs jobs on a Kubernetes cluster for a Launcher until its requests end. Throws a ProtocolError for an invalid request. */
export async function runKubernetesPlugin(
  options: ClusterPluginOptions & { readonly sharedUid?: number | undefined },
): Promise<void> {
  const { log, configFile, pluginName: cluster } = options
  let config = readKubernetesConfig(configFile)
  const { namespace } = config
  const api = new KubernetesApi({ config: readKubeConfig(config.kubeconfig, env), namespace })
  // The cluster changes to the account, so our own account does not matter.
  const accounts = new JobAccounts({
    ownUid: 0,
    onlyUser: options.user,
    minimumUid: options.minimumUid,
    serverUser: options.serverUser,
  })
  const jobs = new KubernetesJobs({
    api,
    accounts,
    cluster,
    sharedUid: options.sharedUid,
    config: () => config,
    expiryMs: () => (config.job_expiry_hours ?? options.jobExpiryHours) * HOUR,
    watchSeconds: WATCH_SECONDS,
    log,
  })
  try {
    await servePlugin(options, {
      start: () => jobs.start(),
      stop: () => jobs.stop(),
      // A start that still waits for Kubernetes must not keep the plugin alive.
      abort: () => jobs.stop(),
      listen: (listener) => jobs.listen(listener),
      submit: (job) => jobs.submit(job),
      recall: (request) => jobs.recall(request),
      requested: (request) => jobs.requested(request),
      control: (request, operation) => jobs.control(request, operation),
      find: (request) => jobs.find(request).record,
      output: new JobOutput({ jobs, api }),
      usage: new JobUsage({ jobs, api, cluster, interval: USAGE_INTERVAL, log }),
      network: async (request) => {
        const ipAddresses = await jobs.addresses(request)
        const { host } = jobs.find(request).record
        return { messageType: RESPONSE.network, host, ipAddresses }
      },
      clusterInfo: async ({ username }) => {
        // An unknown user gets the settings for all users.
        const groups = await userGroups(username).catch(() => [])
        const names = groups.map(({ name }) => name)
        const settings = settingsFor(config, username, names)
        const account = await accounts.find(username).catch(() => undefined)
        return clusterResponse(settings, config, {
          warning: account && homeWarning(settings, account),
          storage: storageOf(settings, username, account?.home),
        })
      },
      reload: () => {
        config = readKubernetesConfig(configFile)
      },
    })
  } finally {
    await api.close()
  }
}
