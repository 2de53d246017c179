import type { IncomingMessage } from 'node:http'
import type { Log } from '../log.ts'
import type { Tally } from '../system/tally.ts'
import type { AssetParts } from './assets-elsewhere.ts'
import type { RunningParts } from './sessions/running.ts'
import type { FallbackParts, HolderParts, JobHolderParts } from './middleware.ts'
import type { AuditParts } from './admin/audit.ts'
import type { AuditedParts } from './admin/audited-requests.ts'
import type { CredentialParts } from './credentials/credentials.ts'
import type { DashboardParts } from './admin/dashboard.ts'
import type { DiskParts } from './disks/disks.ts'
import type { DocumentParts } from './document.ts'
import type { EventParts } from './events.ts'
import type { HealthParts } from './health.ts'
import type { HistoryParts } from './admin/history.ts'
import type { UsageParts } from './admin/usage.ts'
import type { AppParts } from './sessions/apps.ts'
import type { SiteParts } from './site/site.ts'
import type { IdeParts } from './sessions/ides.ts'
import type { FileParts } from './files/files.ts'
import type { JobChoiceParts } from './jobs/job-choices.ts'
import type { JobTaskParts } from './jobs/job-tasks.ts'
import type { JobParts } from './jobs/jobs.ts'
import type { JobOutputAccess } from './jobs/job-access.ts'
import type { JobOutputParts } from './jobs/job-output.ts'
import type { MetricsParts } from './nodes/metrics.ts'
import type { KeepParts } from './sessions/keep.ts'
import type { RestartParts } from './sessions/restart.ts'
import type { SshHostParts } from './sessions/ssh-hosts.ts'
import type { SessionParts } from './sessions/sessions.ts'
import type { ClusterChoiceParts } from './sessions/cluster-choices.ts'
import type { UserLimitParts } from './sessions/limits.ts'
import type { LauncherParts } from './nodes/launcher.ts'
import type { MeParts } from './sign-in/me.ts'
import type { OutputParts } from './sessions/output.ts'
import type { NodeEventParts } from './nodes/node-events.ts'
import type { NodeParts } from './nodes/nodes.ts'
import type { NoticeParts } from './admin/notices.ts'
import type { PeerParts } from './nodes/peer.ts'
import type { PortParts } from './sessions/ports.ts'
import type { RoleParts } from './others.ts'
import type { PageKeyParts, PageParts } from './pages.ts'
import type { ProfileParts } from './sessions/profiles.ts'
import type { ProjectParts } from './files/projects.ts'
import type { ScheduleParts } from './jobs/schedules.ts'
import type { SignedInParts } from './sign-in/signed-in.ts'
import type { LinkParts } from './sign-in/sign-in.ts'
import type { PasswordParts } from './sign-in/sign-in-password.ts'
import type { ProxiedParts } from './sign-in/sign-in-proxied.ts'
import type { SamlParts } from './sign-in/sign-in-saml.ts'
import type { SignOutParts } from './sign-in/sign-out.ts'
import type { TeamRouteParts } from './teams/teams.ts'
import type { TokenParts } from './sign-in/tokens.ts'
import type { PersonalDataParts } from './users/personal-data.ts'
import type { WebhookParts } from './jobs/webhooks.ts'
import type { JobProgramRouteParts } from './jobs/job-programs.ts'
import type { JobTextParts } from './jobs/job-text.ts'
import type { VersionParts } from './sessions/versions.ts'

/** Rate limits of users and clients. */
interface LimitParts {
  /**
   * Requests per minute of each user, and failed sign-ins per minute of each client. Read on every
   * request.
   */
  readonly limits: { readonly requests: () => number; readonly signIns: () => number }
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
  /** Counts failed sign-ins and invalid API tokens. */
  readonly wrongSecrets: Tally<'sign-in' | 'token'>
}

/** The dependencies of the pages and the API, in one group for each subject. */
export interface ControlParts {
  readonly signIn: LimitParts &
    Pick<PeerParts, 'isFromPeer'> &
    Pick<PortParts, 'accounts' | 'clientOf'> &
    AuditedParts &
    DocumentParts &
    LinkParts &
    Omit<PasswordParts, 'failures' | 'accountFailures'> &
    ProxiedParts &
    SamlParts &
    SignOutParts &
    Omit<SignedInParts, 'failures'> &
    MeParts &
    PageKeyParts &
    RoleParts &
    SiteParts &
    TokenParts
  readonly sessions: IdeParts &
    AppParts &
    VersionParts &
    ProfileParts &
    UserLimitParts &
    Omit<SessionParts, 'clientOf'> &
    HolderParts &
    KeepParts &
    RestartParts &
    OutputParts &
    Omit<PortParts, 'accounts' | 'clientOf'> &
    RunningParts &
    SshHostParts &
    DiskParts &
    FileParts &
    ProjectParts &
    JobOutputParts &
    Pick<EventParts, 'sessionCache' | 'reports' | 'ideWatch'> &
    Pick<PeerParts, 'reports' | 'usage'>
  readonly jobs: Omit<JobParts & JobChoiceParts & ScheduleParts, keyof ClusterChoiceParts> &
    JobOutputAccess &
    JobProgramRouteParts &
    JobTaskParts &
    JobTextParts &
    JobHolderParts &
    WebhookParts &
    Pick<EventParts, 'runningJobs'>
  readonly cluster: HealthParts &
    MetricsParts &
    Omit<FallbackParts, 'signIns' | 'isFromPeer'> &
    Pick<PeerParts, 'addressesOf' | 'examination' | 'gossip' | 'stopping'> &
    LauncherParts &
    Omit<NodeParts, 'extras'> &
    NodeEventParts &
    Pick<EventParts, 'nodeNews'> &
    Pick<AssetParts, 'peerAssets'> &
    PageParts & { readonly log: Log }
  readonly credentials: CredentialParts
  readonly teams: TeamRouteParts
  readonly users: PersonalDataParts
  readonly admin: Omit<DashboardParts, 'nodes'> &
    HistoryParts &
    UsageParts &
    NoticeParts &
    AuditParts
}
