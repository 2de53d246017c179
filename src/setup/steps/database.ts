import { PATHS } from '../paths.ts'
import { FIRST_SINCE } from '../server.ts'
import {
  hasBegun,
  run,
  type RunAction,
  type Step,
  type StepContext,
  type StepPlan,
} from '../step.ts'
import { findPassword, planDatabaseUrl } from './secrets.ts'

const OLDEST_POSTGRES = 14
const RED_HAT_DATA = '/var/lib/pgsql/data'
const OTHER_DATABASE =
  'To use another database, put its URL into a file, and add --database-url-file FILE.'

/** Returns the action that runs statements as the administrator of this server's Postgres. */
export function psql(statements: string): RunAction {
  const command = run('runuser', '-u', 'postgres', '--', 'psql', '-Xq', '-v', 'ON_ERROR_STOP=1')
  return { ...command, input: statements }
}

/** Creates the role and the database in this server's Postgres, or checks the given database. */
export function databaseStep(context: StepContext): Step | undefined {
  const { answers, origin } = context
  if (origin.kind === 'join') return undefined
  return {
    name: 'database',
    title: 'The database',
    inputs: answers.database,
    isDue: answers.database === 'given' && !hasBegun(context, 'services'),
    plan: () => (answers.database === 'local' ? planLocal(context) : checkGiven(context)),
  }
}

function checkGiven(context: StepContext): StepPlan {
  const { database, origin } = context
  if (database === undefined) return { conflicts: [`The database is unknown. ${OTHER_DATABASE}`] }
  if ('problem' in database) return { conflicts: [`Cannot use the database: ${database.problem}`] }
  return {
    conflicts: [
      database.hasData &&
        origin.kind === 'new' &&
        'The database has the data of another Atelier. Use an empty database, or add this server to that site with --join or --restore.',
    ],
  }
}

function planLocal(context: StepContext): StepPlan {
  const { server } = context
  const postgres = server.postgres()
  const isNewOnRedHat =
    server.packageManager === 'dnf' && postgres === undefined && !hasOwnData(context)
  const password = decodeURIComponent(findPassword(planDatabaseUrl(context)) ?? '')
  const secret = password.replaceAll("'", "''")
  const statements = [
    [
      // The log of Postgres would have the password.
      "SET log_statement = 'none';",
      "SET log_min_error_statement = 'panic';",
      `${postgres?.hasRole ? 'ALTER' : 'CREATE'} ROLE atelier LOGIN PASSWORD '${secret}';`,
    ],
    // Without a locale, as under cloud-init, the default encoding is SQL_ASCII.
    !postgres?.hasDatabase && [
      "CREATE DATABASE atelier OWNER atelier ENCODING 'UTF8' TEMPLATE template0;",
    ],
    context.origin.kind === 'restore' && [
      `ALTER DATABASE atelier SET ${FIRST_SINCE} = '${context.now}';`,
    ],
  ].flatMap((lines) => lines || [])
  return {
    conflicts: [findConflict(context)],
    actions: [
      isNewOnRedHat &&
        run(
          'env',
          'PGSETUP_INITDB_OPTIONS=--auth-host=scram-sha-256',
          'postgresql-setup',
          '--initdb',
        ),
      postgres === undefined && run('systemctl', 'enable', '--now', 'postgresql'),
      { ...psql(`${statements.join('\n')}\n`), secret },
    ],
  }
}

/** True if a Postgres of the distribution has databases on this server, even if it is stopped. */
function hasOwnData({ server }: StepContext): boolean {
  const debian = server.list('/etc/postgresql').flatMap((v) => server.list(`/etc/postgresql/${v}`))
  return debian.length > 0 || server.stat(`${RED_HAT_DATA}/PG_VERSION`) !== undefined
}

function findConflict(context: StepContext): string | undefined {
  const { server } = context
  const postgres = server.postgres()
  if (postgres === undefined) {
    if (hasBegun(context, 'packages')) return undefined
    const holder = server.listener(5432)
    if (holder !== undefined)
      return `Port 5432 is used by ${holder}, but the account postgres cannot connect to it. ${OTHER_DATABASE}`
    return hasOwnData(context)
      ? 'Postgres is installed but does not run, so setup cannot check its databases. Start it: systemctl start postgresql'
      : undefined
  }
  if (postgres.version < OLDEST_POSTGRES)
    return `This server has Postgres ${postgres.version}, but Atelier needs ${OLDEST_POSTGRES} or newer. ${OTHER_DATABASE}`
  const isLeftOver =
    postgres.hasData && hasBegun(context, 'database') && !hasBegun(context, 'services')
  if (isLeftOver && context.origin.kind === 'new')
    return `The database atelier has the data of the site that ran here before. To continue with them, add --restore with the newest file in ${PATHS.backups}. To begin anew, run: runuser -u postgres -- dropdb atelier`
  return (postgres.hasRole || postgres.hasDatabase) && !hasBegun(context, 'database')
    ? `Postgres has a role or database named atelier, which setup did not create. Rename or drop it. ${OTHER_DATABASE}`
    : undefined
}
