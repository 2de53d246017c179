/** The actions of the audit log, with their titles. Their names are stored, so never rename one. */
export const AUDIT_ACTIONS = {
  'sign-in.accepted': 'Signed in',
  'sign-in.refused': 'Sign-in refused',
  'sign-in.refusals-omitted': 'More sign-ins refused',
  'sign-in.link-created': 'Sign-in link created',
  'sign-out.browser': 'Signed out',
  'sign-out.everywhere': 'Signed out everywhere',
  'sign-out.provider': 'Signed out by the provider',
  'user.locked': 'User locked',
  'user.unlocked': 'User unlocked',
  'user.rebound': 'User bound to a new identity',
  'user.renamed': 'User renamed',
  'user.released': 'Name released for another person',
  'user.erased': 'User erased',
  'user.access-ended': 'Access ended by the provider',
  'user.account-created': 'Account created',
  'user.group-lost': 'Group lost',
  'user.terms-accepted': 'Terms of use accepted',
  'user.webhook-secret-replaced': 'Webhook secret replaced',
  'token.created': 'Token created',
  'token.revoked': 'Token revoked',
  'token.refused': 'Token refused',
  'credential.issued': 'Credential handed to a session or job',
  'credential.refused': 'Credential refused',
  'credential.connected': 'Service connected',
  'credential.disconnected': 'Service disconnected',
  'credential.lapsed': 'Connection lapsed',
  'credential.secret-set': 'Secret set',
  'credential.secret-deleted': 'Secret deleted',
  'session.started': 'Session started',
  'session.opened': 'Session opened',
  'session.ssh-connected': 'Connected with SSH',
  'session.refused': 'Access to a session refused',
  'session.stopped': 'Stop of a session requested',
  'session.removed': 'Session removed',
  'session.log-read': 'Log of a failed session read',
  'session.lost': 'Session lost',
  'session.ended': 'Session ended',
  'job.submitted': 'Job submitted',
  'job.started': 'Job started',
  'job.stopped': 'Stop of a job requested',
  'job.lost': 'Job lost',
  'job.ended': 'Job ended',
  'schedule.created': 'Schedule created',
  'schedule.changed': 'Schedule changed',
  'schedule.removed': 'Schedule removed',
  'app.shared': 'Web app shared',
  'app.unshared': 'Sharing ended',
  'app.opened': 'Shared web app opened',
  'app.refused': 'Access to a web app refused',
  'publication.published': 'Version published',
  'publication.changed': 'Publication changed',
  'publication.passed': 'Publication taken over',
  'publication.removed': 'Publication removed',
  'publication.opened': 'Publication opened',
  'publication.copied': 'Publication copied',
  'file.downloaded': 'File downloaded',
  'file.uploaded': 'File uploaded',
  'file.copied': 'Files copied',
  'file.moved': 'Files moved',
  'file.deleted': 'Files deleted for good',
  'team.created': 'Team folder created',
  'team.member-changed': 'Team member added or changed',
  'team.member-removed': 'Team member removed',
  'team.member-suspended': 'Account of a team member gone',
  'team.repaired': 'Team folder repaired',
  'team.deleted': 'Team folder deleted',
  'notice.published': 'Notice published',
  'notice.changed': 'Notice changed',
  'notice.removed': 'Notice removed',
  'node.drained': 'Node drained',
  'node.undrained': 'Node undrained',
  'node.retiring': 'Retirement of a node requested',
  'node.declared-dead': 'Server declared dead',
  'node.removed': 'Node removed',
  'node.fenced': 'Server switched off',
  'node.replaced': 'Server replaced by another',
  'node.forgotten': 'Node forgotten',
  'admin.request': 'Administrator’s action',
  'admin.refused': 'Administrator’s action refused',
  'admin.exported': 'Usage or history exported',
  'admin.command': 'Command on the server',
  'config.reloaded': 'Configuration reloaded',
  'config.refused': 'Configuration refused',
  'audit.pruned': 'Old entries deleted',
  'audit.overflow': 'Entries dropped',
  'audit.omitted': 'Entries omitted',
  'audit.cut': 'Entries missing',
} as const

export type AuditAction = keyof typeof AUDIT_ACTIONS

/** The parts before the dot in the names of actions, with their titles. */
export const AUDIT_SUBJECTS = {
  'sign-in': 'Sign-ins',
  'sign-out': 'Sign-outs',
  user: 'Users',
  token: 'API tokens',
  credential: 'Credentials',
  session: 'Sessions',
  job: 'Jobs',
  schedule: 'Schedules',
  app: 'Sharing',
  publication: 'Publications',
  file: 'Files',
  team: 'Team folders',
  notice: 'Notices',
  node: 'Nodes',
  admin: 'Administrators',
  config: 'Configuration',
  audit: 'Audit log',
} as const satisfies Record<SubjectOf<AuditAction>, string>

type SubjectOf<A> = A extends `${infer Subject}.${string}` ? Subject : never

/** What a filter can select: subjects and actions. */
export const ACTION_FILTERS = [...Object.keys(AUDIT_SUBJECTS), ...Object.keys(AUDIT_ACTIONS)]

/** A value in the details of an entry. */
export type Detail = string | number | boolean | null | readonly string[]

/** A fact for the audit log. It must not contain a secret. */
export interface AuditEvent {
  readonly action: AuditAction
  /** The user whose access, work or files it concerns. */
  readonly user?: string | null | undefined
  /** The user or account that acted. Leave it out if Atelier or an identity provider did. */
  readonly actor?: string | null | undefined
  /** The IP address of the client. */
  readonly address?: string | null | undefined
  /** Further facts, such as `method`, `reason`, `issuer` and `subject`. */
  readonly details?: Readonly<Record<string, Detail | undefined>>
}

/** The actor of a change, with address and means. Entries have `means`, `byToken`, `bySession` and `byJob` in their details. */
export interface Origin {
  readonly actor: string
  /** The IP address of the client; missing for a schedule. */
  readonly address?: string
  /** `browser` is a sign-in cookie, `token` an API token, and `session` or `job` the token in the environment of one. */
  readonly means: 'browser' | 'token' | 'session' | 'job' | 'schedule'
  /** The id of the API token. */
  readonly byToken?: string
  /** The id of the session whose token was used. */
  readonly bySession?: string
  /** The id of the job whose token was used. */
  readonly byJob?: string
  /** For the stores, which repeat the check. It is not part of entries. */
  readonly access?: AccessCheck | undefined
}

/** The access check that a request has passed. */
export interface AccessCheck {
  readonly user: string
  /** The last revocation of the user's credentials that the node knew at the check; null for none. */
  readonly revokedAt: Date | null
}

/** Takes events for the audit log. */
export interface Audit {
  /** Records an event. Never throws, and never waits for the database. */
  record(event: AuditEvent): void
}
