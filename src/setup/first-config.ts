import { stringify } from 'smol-toml'
import { ConfigError } from '../config.ts'
import { keyAt } from '../config/keys.ts'
import { merge, type Table } from '../config/settings.ts'
import { type Answers, DEFAULT_ADMIN_GROUP } from './answers.ts'
import type { Capacity } from './capacity.ts'
import { listValues, parseTable } from './config-text.ts'
import { PATHS } from './paths.ts'

const HEADER = `# Written by "atelier setup", and now yours to edit. /usr/lib/atelier/atelier.example.toml has all keys.
# To apply a change, run: atelier config check && systemctl restart atelier-launcher atelier
# Every account can read this file, so keep secrets in separate files.
`

const COMMENTS: Readonly<Record<string, string>> = {
  '[routing]': 'The address that users open.',
  '[auth]': 'How users sign in, and the group of the administrators.',
  '[accounts]': 'The Linux accounts that Atelier creates, with the same uid on all nodes.',
  '[launcher]': "private_ports closes each user's ports to the other accounts.",
  '[limits."*"]': 'What each user may run. Memory and processes count for each session and job.',
}

/** Returns the first configuration of a new site. Throws like `answerSettings`. */
export function firstConfig(answers: Answers, capacity: Capacity): string {
  const tables: Table = {
    database: { url_file: PATHS.databaseUrl },
    cluster: { key_file: PATHS.clusterKey },
    ...answerTables(answers),
    launcher: { private_ports: 'all' },
    limits: {
      '*': { sessions: 5, jobs: 5, memory_mib: capacity.memoryMib, processes: capacity.processes },
    },
  }
  merge(tables, answerSettings(answers))
  const lines = stringify(tables).trimEnd().split('\n')
  const commented = lines.map((line) => (COMMENTS[line] ? `# ${COMMENTS[line]}\n${line}` : line))
  return `${HEADER}\n${commented.join('\n')}\n`
}

/** Returns the settings that follow from the answers. Throws a ConfigError if the further settings contain a secret. */
export function answerSettings(answers: Answers): Table {
  const further = parseTable(answers.settings)
  const secrets = listValues(further).filter(({ path }) => keyAt(path)?.secret)
  if (secrets.length > 0) {
    const names = new Set(secrets.map(({ path }) => path.join('.')))
    throw new ConfigError([...names].map((name) => `${name}: is a secret; use ${name}_file`))
  }
  const tables = answerTables(answers)
  merge(tables, further)
  return tables
}

function answerTables(answers: Answers): Table {
  const { site, apps } = answers
  return {
    routing: { public_url: `https://${site}`, ...(apps && { app_domain: apps.domain }) },
    ...signInTables(answers),
  }
}

function signInTables({ signIn, homes }: Answers): Table {
  const accounts = { uids: '70000-99999', homes }
  if (signIn.method === 'pam')
    return { auth: { method: 'pam', admin_group: DEFAULT_ADMIN_GROUP }, accounts }
  const { issuer, clientId, groups, adminGroup } = signIn
  return {
    auth: {
      method: 'openid',
      openid_issuer: issuer,
      openid_client_id: clientId,
      openid_client_secret_file: PATHS.clientSecret,
      openid_scopes: ['openid', 'profile', 'email', 'offline_access'],
      required_group: [...new Set([...groups, adminGroup])],
      admin_group: adminGroup,
    },
    accounts: { ...accounts, groups },
  }
}
