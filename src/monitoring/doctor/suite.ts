import { IDE_NAMES, IDE_TITLES } from '../../config/ide-names.ts'
import { nodeCertificate } from './certificates/node-certificate.ts'
import { peerCertificate } from './certificates/peer-certificate.ts'
import { publicCertificate } from './certificates/public-certificate.ts'
import type { Check } from './check.ts'
import { clock } from './database/clock.ts'
import { database } from './database/database.ts'
import { hints } from './database/hints.ts'
import { rights } from './database/rights.ts'
import { settings } from './database/settings.ts'
import { accounts } from './peers/accounts.ts'
import { address } from './peers/address.ts'
import { sameConfig } from './peers/same-config.ts'
import { clocks } from './peers/clocks.ts'
import { gossip } from './peers/gossip.ts'
import { http } from './peers/http.ts'
import { membership } from './peers/membership.ts'
import { nodeHealth } from './peers/node-health.ts'
import { nodes } from './peers/nodes.ts'
import { sharedHome } from './peers/shared-home.ts'
import { account } from './server/account.ts'
import { configuration } from './server/configuration.ts'
import { dataDirectory } from './server/data-directory.ts'
import { desktops } from './server/desktops.ts'
import { disk } from './server/disk.ts'
import { gpus } from './server/gpus.ts'
import { ides } from './server/ides.ts'
import { imageBinds } from './server/image-binds.ts'
import { memory } from './server/memory.ts'
import { nodeVersion } from './server/node-version.ts'
import { ports } from './server/ports.ts'
import { rstudioService } from './server/rstudio-service.ts'
import { secrets } from './server/secrets.ts'
import { appDomain } from './sessions/app-domain.ts'
import { startsIde } from './sessions/ide.ts'
import { launcher } from './sessions/launcher.ts'
import { limits } from './sessions/limits.ts'
import { longConnections } from './sessions/long-connections.ts'
import { nodeAnswers } from './sessions/node-answers.ts'
import { privatePorts } from './sessions/private-ports.ts'
import { profileImages } from './sessions/profile-images.ts'
import { publicUrl } from './sessions/public-url.ts'
import { websocket } from './sessions/websocket.ts'
import { slurmCommands } from './slurm/slurm-commands.ts'
import { slurmJob, slurmPorts, slurmReturn } from './slurm/slurm-jobs.ts'
import { slurmPartitions } from './slurm/slurm-partitions.ts'
import { confirmations } from './users/confirmations.ts'
import { credentials } from './users/credentials.ts'
import { home } from './users/home.ts'
import { homeMarker } from './users/home-marker.ts'
import { identityProvider } from './users/identity-provider.ts'
import { jobOutput } from './users/job-output.ts'
import { mail } from './users/mail.ts'
import { mailAddresses } from './users/mail-addresses.ts'
import { mailQueue } from './users/mail-queue.ts'
import { teamFolders } from './users/team-folders.ts'
import { accountProgram } from './users/account-program.ts'
import { assignedAccounts } from './users/assigned-accounts.ts'
import { openHomes } from './users/open-homes.ts'
import { pamService } from './users/pam-service.ts'
import { quotas } from './users/quotas.ts'
import { signIn } from './users/sign-in.ts'
import { failingSchedules } from './sessions/failing-schedules.ts'
import { olderWork } from './sessions/older-work.ts'
import { umask } from './users/umask.ts'
import { user } from './users/user.ts'

/** All checks, in the order of the report. */
export const SUITE: readonly Check[] = [
  configuration,
  secrets,
  nodeVersion,
  memory,
  disk,
  account,
  dataDirectory,
  ports,
  ides,
  rstudioService,
  desktops,
  gpus,
  imageBinds,
  database,
  rights,
  hints,
  settings,
  clock,
  nodes,
  nodeHealth,
  olderWork,
  failingSchedules,
  membership,
  address,
  http,
  gossip,
  sameConfig,
  clocks,
  accounts,
  sharedHome,
  peerCertificate,
  pamService,
  accountProgram,
  assignedAccounts,
  identityProvider,
  confirmations,
  credentials,
  user,
  signIn,
  homeMarker,
  home,
  openHomes,
  quotas,
  umask,
  jobOutput,
  teamFolders,
  mail,
  mailQueue,
  mailAddresses,
  nodeAnswers,
  launcher,
  limits,
  profileImages,
  privatePorts,
  publicUrl,
  publicCertificate,
  nodeCertificate,
  appDomain,
  websocket,
  ...IDE_NAMES.map((name) => startsIde(name, IDE_TITLES[name])),
  longConnections,
  slurmCommands,
  slurmPartitions,
  slurmJob,
  slurmPorts,
  slurmReturn,
]
