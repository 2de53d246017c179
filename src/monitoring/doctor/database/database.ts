import { ConfigError } from '../../../config.ts'
import { systemCode } from '../../../errors.ts'
import { describeError } from '../../../database/database-errors.ts'
import { NoPrimary } from '../../../database/primary-watch.ts'
import { describeStates, type ServerState } from '../../../database/server-state.ts'
import { urlProblem } from '../../../database/url-problem.ts'
import { failed, ok, warning, type Check } from '../check.ts'
import { CheckSkipped } from '../check-skipped.ts'

const TRIES = 5
/** Pages make several queries, and each lease renewal is one. */
const SLOW_MS = 20

/** How to fix connection errors, by the codes of sockets and Postgres (appendix A of its manual). */
const ADVICE: readonly (readonly [codes: RegExp, advice: string])[] = [
  [
    /^ECONNREFUSED|^57P/,
    'Start Postgres, and make it listen on an address that this server can reach (listen_addresses).',
  ],
  [/^ENOTFOUND|^EAI_/, 'Correct the host in database.url, or add it to /etc/hosts or DNS.'],
  [/^ENOENT/, 'Start Postgres: the socket in database.url does not exist.'],
  [
    /^ETIMEDOUT|^EHOSTUNREACH|^ENETUNREACH/,
    'Open the port of Postgres (5432) for this server in the firewall.',
  ],
  [
    /^28P01/,
    'Correct user and password in database.url, or set a new password: alter role NAME password …',
  ],
  [/^28000/, "Add a line for this server to Postgres' pg_hba.conf, and reload Postgres."],
  [
    /^3D000/,
    'Create the database on the server of Postgres: createdb --encoding=UTF8 --owner=ROLE NAME',
  ],
  [/^53300/, 'Increase max_connections of Postgres, and restart it.'],
]
const PROMOTE = 'Add the primary to database.url, or promote a standby: select pg_promote()'
const OTHERWISE = 'Try database.url with psql on this server, and check the log of Postgres.'

/** Checks the connection to Postgres, its version and its response time. */
export const database: Check = {
  name: 'database',
  area: 'database',
  looksAt: 'the connection to Postgres, its version and response time',
  async run({ connect }) {
    try {
      const db = await connect()
      const times: number[] = []
      for (let tried = 0; tried < TRIES; tried++) {
        const begin = performance.now()
        await db.query('select 1')
        times.push(performance.now() - begin)
      }
      const ms = times.sort((a, b) => a - b)[Math.floor(TRIES / 2)] ?? 0
      const [row] = await db.query<{ version: string }>(
        `select current_setting('server_version') as version`,
      )
      const servers = db.servers.length === 0 ? '' : ` (${describeStates(db.servers)})`
      const says = `Postgres ${row?.version ?? ''} answers in ${ms.toFixed(1)} ms${servers}`
      const advice = await adviceForServers(db.servers)
      if (advice !== undefined) return warning(`${says}.`, advice)
      if (ms < SLOW_MS) return ok(`${says}.`)
      return warning(
        `${says}, which slows down every page.`,
        'Move it closer to this server, ideally to the same data centre.',
      )
    } catch (error) {
      if (error instanceof CheckSkipped) throw error
      return await findingOf(error)
    }
  },
}

async function findingOf(error: unknown) {
  if (error instanceof ConfigError) {
    return failed(
      `${error.problems.join('. ')}.`,
      'Correct database.url, or use a Postgres that meets this requirement.',
    )
  }
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error
  const advice =
    cause instanceof NoPrimary
      ? ((await adviceForServers(cause.states)) ?? PROMOTE)
      : adviceFor(cause)
  return failed(`Cannot connect to the database (${describeError(cause)}).`, advice)
}

function adviceFor(error: unknown): string {
  const code = systemCode(error) ?? (/timeout/.test(describeError(error)) ? 'ETIMEDOUT' : '')
  return ADVICE.find(([codes]) => codes.test(code))?.[1] ?? OTHERWISE
}

/** Returns how to fix what endangers a failover: a second writable server, or one that this server cannot use. */
async function adviceForServers(states: readonly ServerState[]): Promise<string | undefined> {
  const outdated = states.find(({ role }) => role === 'outdated')
  if (outdated) return `Stop Postgres on ${outdated.server.name}, and rebuild it as a standby.`
  const away = states.find(({ role }) => role === 'away')
  return (
    away &&
    `For ${away.server.name}: ${(await urlProblem(away.error, away.server.config)) ?? adviceFor(away.error)}`
  )
}
