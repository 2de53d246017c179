import type { RestoreRule } from './restore-rule.ts'
import { PERSONAL_TABLES } from './stores/users/personal-tables.ts'

/** The rule of each table. Tables that name users declare theirs in `PERSONAL_TABLES`. A test fails if a table has none. */
export const RESTORE_RULES: Readonly<Record<string, RestoreRule>> = {
  cluster: { step: 'keepKey' },
  images: { harmless: 'The nodes fetch the images that it names.' },
  job_texts: { harmless: 'A text runs only with its job.' },
  migrations: { harmless: 'It describes the schema.' },
  nodes: { step: 'drainNodes' },
  publication_parts: { harmless: 'Only the readers of its publication get it.' },
  publication_versions: { step: 'closePublications' },
  publication_visits: { harmless: 'It only records the past.' },
  role_work: { harmless: 'Its rows count only while their sessions and jobs run.' },
  runtimes: { harmless: 'A session accepts only the runtime that its job names.' },
  removed_sessions: { addLater: 'id' },
  saml_requests: { addLater: 'id' },
  samples: { harmless: 'It only records the past.' },
  sign_in_method: { step: 'keepUsers' },
  site: { harmless: 'The first server writes it again each minute.' },
  // Services must keep trusting the current key, and never a withdrawn one.
  signing_keys: { addLater: 'id', followLater: 'id' },
  // The folders are not in the backup.
  teams: { addLater: 'name', followLater: 'name' },
  usage: { harmless: 'It only records the past.' },
  used_app_codes: { addLater: 'nonce' },
  // Last, because the members of teams need their teams.
  ...Object.fromEntries(
    Object.entries(PERSONAL_TABLES).map(([name, { restore }]) => [name, restore]),
  ),
}
