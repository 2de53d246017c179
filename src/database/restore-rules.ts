/** How a restore keeps a table from giving back what was withdrawn after the backup. */
export type RestoreRule =
  /** The rows grant nothing, for the given reason. */
  | { readonly harmless: string }
  /** A function of carry-over.ts handles the table. */
  | { readonly step: string }
  /** The rows record what has ended or was used. Those of the replaced database are added, by this key. */
  | { readonly addLater: string }
  /** Rows that were removed since stay removed, and the others get their later values, by this key. */
  | { readonly followLater: string }

/** The rule of each table. A test fails if a table has none. */
export const RESTORE_RULES: Readonly<Record<string, RestoreRule>> = {
  api_tokens: { step: 'revokeTokens' },
  audit_inbox: { step: 'keepAudit' },
  audit_log: { step: 'keepAudit' },
  cluster: { step: 'keepKey' },
  job_texts: { harmless: 'A text runs only with its job.' },
  jobs: { step: 'stopWork' },
  kept_credentials: { followLater: 'id' },
  migrations: { harmless: 'It describes the schema.' },
  nodes: { step: 'drainNodes' },
  notices: { followLater: 'id' },
  // Without its row, a back-channel logout would miss a sign-in.
  openid_sign_ins: { addLater: 'id' },
  openid_users: { step: 'keepUsers' },
  removed_sessions: { addLater: 'id' },
  saml_requests: { addLater: 'id' },
  samples: { harmless: 'It only records the past.' },
  schedules: { step: 'pauseSchedules' },
  session_history: { harmless: 'It only records the past.' },
  sessions: { step: 'closeApps and stopWork' },
  sign_in_links: { harmless: 'Backups leave it out.' },
  sign_in_method: { step: 'keepUsers' },
  sign_outs: { step: 'copyRows' },
  // Services must keep trusting the current key, and never a withdrawn one.
  signing_keys: { addLater: 'id', followLater: 'id' },
  // The folders are not in the backup, and have the later members. The teams must come first.
  teams: { addLater: 'name', followLater: 'name' },
  team_members: { addLater: 'team, user_name', followLater: 'team, user_name' },
  usage: { harmless: 'It only records the past.' },
  used_app_codes: { addLater: 'nonce' },
  users: { step: 'lockUsers, endChangedOwners and keepUsers' },
  webhook_deliveries: { harmless: 'A repeated delivery has the same id, and the current secret.' },
  webhook_secrets: { followLater: 'user_name' },
}
