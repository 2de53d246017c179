import type { PersonalTable } from './personal-table.ts'
import {
  API_TOKENS,
  KEPT_CREDENTIALS,
  OPENID_SIGN_INS,
  SECRETS,
  SIGN_IN_LINKS,
  SIGN_OUTS,
} from './tables/credentials.ts'
import { MAIL_DELIVERIES, WEBHOOK_DELIVERIES, WEBHOOK_SECRETS } from './tables/deliveries.ts'
import { ASSIGNMENTS, OPENID_USERS, TEAM_MEMBERS, USERS } from './tables/identity.ts'
import { JOBS, SCHEDULES } from './tables/jobs.ts'
import { PUBLICATIONS } from './tables/publications.ts'
import { AUDIT, NOTICES } from './tables/records.ts'
import { SESSION_HISTORY, SESSIONS } from './tables/sessions.ts'

/** Every table that names users, in the order of an export or a change. A test fails if a table or a column is missing. */
export const PERSONAL_TABLES: Readonly<Record<string, PersonalTable>> = {
  users: USERS,
  openid_users: OPENID_USERS,
  assignments: ASSIGNMENTS,
  openid_sign_ins: OPENID_SIGN_INS,
  api_tokens: API_TOKENS,
  kept_credentials: KEPT_CREDENTIALS,
  secrets: SECRETS,
  sessions: SESSIONS,
  session_history: SESSION_HISTORY,
  jobs: JOBS,
  schedules: SCHEDULES,
  team_members: TEAM_MEMBERS,
  publications: PUBLICATIONS,
  webhook_deliveries: WEBHOOK_DELIVERIES,
  mail_deliveries: MAIL_DELIVERIES,
  webhook_secrets: WEBHOOK_SECRETS,
  sign_in_links: SIGN_IN_LINKS,
  sign_outs: SIGN_OUTS,
  notices: NOTICES,
  audit_log: AUDIT,
  audit_inbox: AUDIT,
}
