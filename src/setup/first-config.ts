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
  '[accounts]': 'Each user gets a Linux account and a home at the first sign-in.',
  '[launcher]': "private_ports closes each user's ports to the other accounts.",
  '[limits."*"]': 'What each user may run. Memory and processes count for each session and job.',
}

/** Returns the first configuration of a new site. Throws a ConfigError if the further settings contain a secret. */
export function firstConfig(answers: Answers, capacity: Capacity): string {
  const further = parseTable(answers.settings)
  const secrets = listValues(further).filter(({ path }) => keyAt(path)?.secret)
  if (secrets.length > 0) {
    const names = new Set(secrets.map(({ path }) => path.join('.')))
    throw new ConfigError([...names].map((name) => `${name}: is a secret; use ${name}_file`))
  }
  const tables: Table = {
    database: { url_file: PATHS.databaseUrl },
    cluster: { key_file: PATHS.clusterKey },
    routing: { public_url: `https://${answers.site}` },
    ...signInTables(answers),
    launcher: { private_ports: 'all' },
    limits: {
      '*': { sessions: 5, jobs: 5, memory_mib: capacity.memoryMib, processes: capacity.processes },
    },
  }
  merge(tables, further)
  const lines = stringify(tables).trimEnd().split('\n')
  const commented = lines.map((line) => (COMMENTS[line] ? `# ${COMMENTS[line]}\n${line}` : line))
  return `${HEADER}\n${commented.join('\n')}\n`
}

function signInTables({ signIn, homes }: Answers): Table {
  if (signIn.method === 'pam') return { auth: { method: 'pam', admin_group: DEFAULT_ADMIN_GROUP } }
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
    accounts: { uids: '70000-99999', homes, groups },
  }
}
