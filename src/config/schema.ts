import { z } from 'zod'
import { LOG_LEVELS } from '../log.ts'
import { parseDatabaseUrl } from './database-url.ts'
import { accountsTable, uidsMistake } from './tables/accounts-table.ts'
import { appsTable } from './tables/apps-table.ts'
import { authTable, contradiction } from './tables/auth-table.ts'
import {
  clusterTable,
  gossipTable,
  nodeTable,
  peerTable,
  placementTable,
  routingTable,
} from './tables/cluster-tables.ts'
import { credentialsTable, issuerTable, usesSource } from './tables/credentials-table.ts'
import { disksTable } from './tables/disks-table.ts'
import { idesTable, pythonTable, rTable } from './tables/ide-tables.ts'
import { imagesTable } from './tables/images-table.ts'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS, perMinute } from './key-facts.ts'
import { jobsTable } from './tables/jobs-table.ts'
import { launcherTable } from './tables/launcher-table.ts'
import { limitsTable } from './tables/limits-table.ts'
import { mailTable } from './tables/mail-table.ts'
import { metricsTable } from './tables/metrics-table.ts'
import { rolesTable } from './tables/roles-table.ts'
import { serverTable } from './tables/server-table.ts'
import { profilesTable, sessionsTable } from './tables/session-tables.ts'
import { siteTable } from './tables/site-table.ts'
import { teamsTable } from './tables/teams-table.ts'

const tables = z.strictObject({
  server: serverTable,
  data: z.strictObject({
    directory: absolutePath.register(KEY_FACTS, {
      description: 'The directory for the built-in database, IDEs, jobs, logs and the cluster key.',
      otherwise: '/var/lib/atelier for root, ~/.local/share/atelier for other accounts',
      example: '/var/lib/atelier',
      right: ABSOLUTE_PATH,
    }),
  }),
  database: z
    .strictObject({
      url: z
        .stringFormat('postgres-url', (url) => parseDatabaseUrl(url) !== undefined)
        .optional()
        .register(KEY_FACTS, {
          description:
            'The Postgres database for sessions and jobs, version 14 or newer. If the URL names several hosts, Atelier uses the one that is writable, and follows a failover. A new user or password needs no restart.',
          otherwise: 'the built-in Postgres',
          example: 'postgres://atelier:password@db.example.com:5432/atelier',
          right:
            'a URL such as "postgres://user:password@host:5432/database" or "postgres://user:password@one:5432,two:5432/database?target_session_attrs=read-write", with special characters of the password as codes, such as %23 for #',
          secret: true,
        }),
    })
    .prefault({}),
  node: nodeTable,
  cluster: clusterTable,
  gossip: gossipTable,
  peer: peerTable,
  routing: routingTable,
  placement: placementTable,
  site: siteTable,
  auth: authTable,
  accounts: accountsTable,
  roles: rolesTable,
  launcher: launcherTable,
  ides: idesTable,
  apps: appsTable,
  images: imagesTable,
  python: pythonTable,
  r: rTable,
  sessions: sessionsTable,
  profiles: profilesTable,
  jobs: jobsTable,
  limits: limitsTable,
  credentials: credentialsTable,
  issuer: issuerTable,
  teams: teamsTable,
  mail: mailTable,
  disks: disksTable,
  api: z
    .strictObject({
      requests_per_minute: perMinute(
        3000,
        300,
        'requests',
        'How many API requests a user may make. Uploads are counted separately, with the same limit.',
      ),
      sign_ins_per_minute: perMinute(
        30,
        3,
        'sign-ins',
        'How many sign-ins and requests with an API token may fail from one client address. The limit for one account is a third of it.',
      ),
    })
    .prefault({}),
  audit: z
    .strictObject({
      retention_days: z.int().min(0).max(36_500).default(400).register(KEY_FACTS, {
        description: 'How long entries of the audit log are kept. With 0, they are never deleted.',
        unit: 'days',
        reloadable: true,
      }),
    })
    .prefault({}),
  metrics: metricsTable,
  log: z
    .strictObject({
      level: z.enum(LOG_LEVELS).default('info').register(KEY_FACTS, {
        description: 'The least severe level that is logged.',
        reloadable: true,
      }),
      output: z.enum(['files', 'terminal']).default('files').register(KEY_FACTS, {
        description:
          'Where the Launcher and the node log below "atelier start". files: in the folder log in data.directory. terminal: on standard error, for containers.',
      }),
    })
    .prefault({}),
})

/** The schema of the configuration file. The caller sets the default of `data.directory`, which depends on the account. */
export const configSchema = tables
  .refine((config) => contradiction(config) === undefined, {
    path: ['launcher', 'user'],
    error: ({ input }) => contradiction(input as z.output<typeof tables>) ?? '',
    when: unlessWrong('auth', 'launcher'),
  })
  .refine((config) => uidsMistake(config) === undefined, {
    path: ['accounts', 'uids'],
    error: ({ input }) => uidsMistake(input as z.output<typeof tables>) ?? '',
    when: unlessWrong('accounts', 'auth', 'launcher'),
  })
  .refine(
    ({ placement, sessions }) => placement.strategy !== 'fill' || sessions.node_limit !== undefined,
    {
      path: ['sessions', 'node_limit'],
      error: 'is missing; the strategy fill needs the number of sessions at which a node is full',
      when: unlessWrong('placement', 'sessions'),
    },
  )
  .refine(({ auth, routing }) => auth.method !== 'saml' || routing.public_url !== undefined, {
    path: ['routing', 'public_url'],
    error: 'is missing; the method saml needs the address to which the provider sends browsers',
    when: unlessWrong('auth', 'routing'),
  })
  .refine(({ auth }) => auth.reader_group === undefined || auth.required_group !== undefined, {
    path: ['auth', 'reader_group'],
    error: 'needs auth.required_group for the users who may do more than read',
    when: unlessWrong('auth'),
  })
  .refine((all) => !usesSource(all, 'issuer') || (all.issuer.url ?? all.routing.public_url), {
    path: ['routing', 'public_url'],
    error: 'is missing; signed tokens need this address, or issuer.url',
    when: unlessWrong('credentials', 'issuer', 'routing'),
  })

/** Runs a check even if other tables have mistakes, so that the user sees all mistakes at once. */
function unlessWrong(...names: readonly string[]) {
  return ({ issues }: z.core.ParsePayload) =>
    issues.every(({ path }) => {
      const [table] = path ?? []
      // Without a path, the value is not a table at all.
      return table !== undefined && !names.includes(String(table))
    })
}

/** The whole configuration after validation, with defaults. */
export type Config = z.infer<typeof configSchema>
