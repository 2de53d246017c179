import { parseDatabaseUrl } from '../../config/database-url.ts'
import { PATHS } from '../paths.ts'
import { type PlanInput, type Step, type StepContext, write } from '../step.ts'

const DEFAULT_PORT = 5432

/** Writes the cluster key, the URL of the database and the client secret. */
export function secretsStep(context: StepContext): Step {
  const { answers, origin, secrets, server, random } = context
  const present = (path: string) => server.read(path)?.toString().trim()
  const siteKey = origin.kind === 'restore' ? origin.clusterKey : origin.site?.clusterKey
  const given = new Map([
    [PATHS.clusterKey, siteKey?.trim()],
    [PATHS.databaseUrl, origin.kind === 'join' ? origin.site.databaseUrl : secrets.databaseUrl],
    [PATHS.clientSecret, secrets.clientSecret],
  ])
  return {
    name: 'secrets',
    title: 'Keys and passwords',
    inputs: { database: answers.database, method: answers.signIn.method },
    isDue: [...given].some(([path, text]) => text !== undefined && text !== present(path)),
    plan() {
      const earlierKey = findWritten(context, PATHS.clusterKey)
      const key = siteKey?.trim() ?? earlierKey ?? random.clusterKey
      const { clientSecret } = secrets
      return {
        conflicts: [
          earlierKey !== undefined &&
            earlierKey !== key &&
            `This server has the cluster key of another site in ${PATHS.clusterKey}. Use a fresh server.`,
        ],
        actions: [
          write(PATHS.clusterKey, `${key}\n`, 'node'),
          {
            ...write(PATHS.databaseUrl, `${planDatabaseUrl(context)}\n`, 'node'),
            // The site knows a password that the administrator has changed in this file.
            existing:
              origin.site && findWritten(context, PATHS.databaseUrl) ? 'replace' : undefined,
          },
          clientSecret !== undefined && write(PATHS.clientSecret, `${clientSecret}\n`, 'node'),
        ],
      }
    },
  }
}

/** Returns the present content of a file that setup has created. */
function findWritten({ server, record }: Pick<PlanInput, 'server' | 'record'>, path: string) {
  return record?.files[path] === undefined ? undefined : server.read(path)?.toString().trim()
}

/** Returns the URL of a database that is not this server's own. */
export function findRemoteUrl(
  input: Pick<PlanInput, 'answers' | 'origin' | 'secrets' | 'server' | 'record'>,
): string | undefined {
  const { answers, origin, secrets } = input
  if (origin.kind === 'join') return origin.site.databaseUrl
  if (answers.database === 'local') return undefined
  return secrets.databaseUrl ?? findWritten(input, PATHS.databaseUrl) ?? origin.site?.databaseUrl
}

/** Returns the URL with which this node will reach its database. */
export function planDatabaseUrl(input: PlanInput): string {
  const { origin, server, random } = input
  const isPromotion = origin.kind === 'restore' && origin.isPromotion === true
  const known =
    findRemoteUrl(input) ?? (isPromotion ? undefined : findWritten(input, PATHS.databaseUrl))
  if (known !== undefined) return known
  // After a restore, the other nodes still have the old password.
  const password = findPassword(origin.site?.databaseUrl) ?? random.password
  return `postgres://atelier:${password}@127.0.0.1:${server.postgres()?.port ?? DEFAULT_PORT}/atelier`
}

/** Returns the password in a URL, still encoded. */
export function findPassword(url: string | undefined): string | undefined {
  return /^postgres(?:ql)?:\/\/[^:/@]*:([^/?#]+)@/.exec(url ?? '')?.[1]
}

/** True if the URL leads to the server that uses it, so that other servers cannot. */
export function isLoopbackUrl(url: string): boolean {
  const hosts = parseDatabaseUrl(url)?.hosts ?? []
  return hosts.some(({ name }) => /^(localhost:|127\.|\[::1\]|\/)/.test(name))
}
