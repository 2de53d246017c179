import { join } from 'node:path'
import { SealedText } from '../auth/sealed-text.ts'
import { dataPaths } from '../config.ts'
import { PostgresCheckStore } from '../database/stores/jobs/check-store.ts'
import { PostgresJobStore } from '../database/stores/jobs/job-store.ts'
import { PostgresJobTexts } from '../database/stores/jobs/job-texts.ts'
import { CommandResolver } from '../jobs/command-resolver.ts'
import { JobReader } from '../jobs/job-reader.ts'
import { JobRuns } from '../jobs/job-runs.ts'
import { JobWatch } from '../jobs/job-watch.ts'
import { JobOutputs } from '../jobs/output/job-outputs.ts'
import { OutputDirectories } from '../jobs/output/output-directories.ts'
import { outputFiles } from '../jobs/output/output-files.ts'
import { RunningJobs } from '../jobs/running-jobs.ts'
import { withVariables } from '../jobs/job-command.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import { TakeBackGate } from '../jobs/take-back-jobs.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import { RowCopies } from '../launcher/row-copies.ts'
import type { LauncherClient } from '../launcher/service/client.ts'
import { placeOf } from '../launcher/service/plugin-requests.ts'
import type { Ides } from '../ides/ides.ts'
import type { Versions } from '../ides/environments/versions.ts'
import type { Usage } from '../sessions/usage.ts'
import { homeOf } from './build-homes.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Variables } from '../jobs/job-variables.ts'
import { SecretBox } from '../credentials/secrets/secret-box.ts'
import { StoredVariables } from '../credentials/secrets/stored-variables.ts'
import { secretStore } from '../database/stores/credentials/secret-store.ts'
import { rewriteVariables } from '../database/stores/jobs/variable-rows.ts'

const MIB = 1_048_576

/** The services that manage Workbench jobs. Nothing is started. */
export type JobServices = ReturnType<typeof buildJobs>

export function buildJobs(
  { live, node, database, clusterKey, log }: OpenedNode,
  parts: {
    readonly launcher: LauncherClient
    readonly ides: Ides
    readonly versions: Versions
    readonly usage: Pick<Usage, 'take'>
    readonly externalClusters: Pick<ExternalClusters, 'closed' | 'has'>
    readonly variablesOf: (job: WorkbenchJob) => Promise<Variables>
  },
) {
  const { launcher, ides, versions, usage, externalClusters } = parts
  const variables = new StoredVariables({
    box: new SecretBox(clusterKey),
    store: secretStore(database),
    rewrite: (change, signal) => rewriteVariables(database, 'clear', change, signal),
  })
  const store = new PostgresJobStore({ database, variables })
  const unfinished = new RunningJobs()
  const directory = dataPaths(live.config).jobOutput
  const filesOf = (id: string) => outputFiles(directory, id)
  const outputLimit = () => live.config.jobs.output_limit_mib * MIB
  const commands = () => live.config.jobs.commands
  const texts = new PostgresJobTexts({ database })
  const resolver = new CommandResolver({ homeOf, versions, ides, commands, texts })
  const checks = new PostgresCheckStore({ database })
  return {
    store,
    texts,
    unfinished,
    checks,
    gate: new TakeBackGate({ checks, log }),
    reader: new JobReader({ store, unfinished, log }),
    watch: new JobWatch(),
    filesOf,
    directories: new OutputDirectories({ root: directory }),
    outputs: new JobOutputs({
      filesOf,
      lockFile: join(directory, `.${node}.lock`),
      launcher,
      limit: outputLimit,
      // The usage of all jobs in the default cluster is known already.
      measured: (each) => {
        if (externalClusters.has(placeOf(each.id, '').cluster)) usage.take(each)
      },
      log,
    }),
    commands,
    variables,
    runs: new JobRuns({
      launcher,
      commandOf: async (job) => withVariables(await resolver.of(job), await parts.variablesOf(job)),
      copies: new RowCopies({ seal: new SealedText({ clusterKey, purpose: 'copies of jobs' }) }),
      cluster: clusterKey.fingerprint,
      closedCluster: externalClusters.closed,
      // Keep a little more than the limit, so that readers can detect that the output exceeds it.
      keptOutput: () => outputLimit() + MIB,
    }),
    clusters: async () =>
      (await launcher.status()).clusters
        .map(({ name }) => name)
        .filter((name) => name !== externalClusters.closed),
  }
}
