import { normalize } from 'node:path'
import { z } from 'zod'
import { type Config, dataPaths } from '../config.ts'
import { type Answers, answersSchema } from './answers.ts'
import { listValues, parseConfig, parseTable } from './config-text.ts'
import { accountSchema, listLocalAccounts } from './local-accounts.ts'
import { NODE_ACCOUNT, PATHS } from './paths.ts'
import type { RemoteDatabase, Server } from './server.ts'

const ids = z.object({ uid: z.int().positive(), gid: z.int().positive() })
const readers = z.enum(['all', 'node', 'root'])

const siteSchema = z.object({
  format: z.literal('atelier-site'),
  /** Setup of 0.5.0 must refuse a site with an authority, which it would leave out. */
  formatVersion: z.literal([1, 2]),
  answers: answersSchema,
  config: z.object({ text: z.string(), readers }),
  clusterKey: z.string(),
  /** The URL with which another server reaches the database. */
  databaseUrl: z.string(),
  /** The other files below /etc/atelier that the configuration names. */
  files: z.array(
    z.object({ path: z.string().refine(isInConfigFolder), base64: z.base64(), readers }),
  ),
  nodeName: z.string().optional(),
  nodeAccount: ids,
  /** The first administrator, unless the account comes from a directory. */
  admin: ids.extend({ name: z.string(), home: z.string() }).optional(),
  /** The local accounts of the site's users. */
  accounts: z.array(accountSchema).readonly().optional(),
  /** The site's certificate and its key, if it is self-signed. */
  certificate: z.string().optional(),
  certificateKey: z.string().optional(),
  /** The authority of a cluster, in PEM. */
  authority: z.object({ certificate: z.string(), key: z.string() }).optional(),
  /** The addresses of the cluster's nodes. */
  addresses: z.array(z.string()).readonly().optional(),
})

/** What another server needs to join a site or to replace its server. It is as secret as a backup, which contains it. */
export type Site = z.infer<typeof siteSchema>

/** Throws an Error that names `source` unless the value describes a site. */
export function parseSiteDescription(value: unknown, source: string): Site {
  const { data } = siteSchema.safeParse(value)
  if (data !== undefined) return data
  throw new Error(
    `${source} does not describe a site. It is another kind of file, incomplete, or from a newer version of Atelier.`,
  )
}

/** Describes the site as this server's files have it now. Throws an Error if they are not where setup has put them. */
export function describeSite(server: Server, answers: Answers, database?: RemoteDatabase): Site {
  const read = (path: string) => {
    const content = server.read(path)
    if (content === undefined) throw new Error(`${path} does not exist.`)
    return content
  }
  const readersOf = (path: string) => findReaders(server, path)
  const text = new TextDecoder().decode(read(PATHS.config))
  const config = parseConfig(text)
  const named = new Set(listValues(parseTable(text)).map(({ value }) => String(value)))
  for (const path of [PATHS.clusterKey, PATHS.databaseUrl]) {
    if (!named.delete(path)) throw new Error(`${PATHS.config} does not use ${path}.`)
  }
  const node = server.account(NODE_ACCOUNT)
  if (node === undefined) throw new Error(`The account ${NODE_ACCOUNT} does not exist.`)
  const isSelfSigned = answers.certificate?.kind === 'self-signed'
  const admin = findLocalAdmin(server, answers)
  const users = [...(database?.users ?? []), ...(admin ? [admin] : [])]
  const authority =
    config.peer.ca_file === PATHS.authority
      ? { certificate: read(PATHS.authority).toString(), key: read(PATHS.authorityKey).toString() }
      : undefined
  return {
    format: 'atelier-site',
    formatVersion: authority === undefined ? 1 : 2,
    answers: { ...answers, site: findHost(config) ?? answers.site },
    config: { text, readers: readersOf(PATHS.config) },
    clusterKey: read(PATHS.clusterKey).toString(),
    databaseUrl: forOtherServers(read(PATHS.databaseUrl).toString().trim(), answers, config),
    files: [...named]
      .filter(
        (path) =>
          isInConfigFolder(path) && !path.startsWith(PATHS.clusterTls) && server.stat(path)?.isFile,
      )
      .map((path) => ({ path, base64: read(path).toString('base64'), readers: readersOf(path) })),
    nodeName: findNodeName(server, config),
    nodeAccount: { uid: node.uid, gid: node.gid },
    admin,
    accounts: listLocalAccounts(server, config, users),
    certificate: isSelfSigned ? server.read(PATHS.certificate)?.toString() : undefined,
    certificateKey: isSelfSigned ? server.read(PATHS.certificateKey)?.toString() : undefined,
    authority,
    addresses: database?.nodes.map(({ url }) => new URL(url).hostname),
  }
}

/** Returns the accounts that may read a file. */
export function findReaders(server: Server, path: string): z.infer<typeof readers> {
  const mode = server.stat(path)?.mode ?? 0
  return mode & 0o004 ? 'all' : mode & 0o040 ? 'node' : 'root'
}

/** Returns the name of this server's node, or undefined before its first start. */
export function findNodeName(server: Server, config: Config): string | undefined {
  const stored = server.read(`${config.data.directory}/node.name`)?.toString().trim()
  return config.node.name ?? (stored || undefined)
}

/** True if a node has started on this server. */
export function hasNodeRun(server: Server, config: Config): boolean {
  return server.stat(dataPaths(config).installation) !== undefined
}

function isInConfigFolder(path: string): boolean {
  return normalize(path) === path && path.startsWith(`${PATHS.configFolder}/`)
}

function findHost({ routing }: Config): string | undefined {
  return routing.public_url === undefined ? undefined : new URL(routing.public_url).hostname
}

/** Returns the URL of the database that the first server of a cluster has at this address. */
export function withDatabaseHost(url: string, address: string): string {
  return url.replace(/@[^@:/]+(?=:\d+\/[^@]*$)/, `@${address}`)
}

function forOtherServers(url: string, { database }: Answers, { node, peer }: Config): string {
  if (database === 'given' || node.url === undefined || !url.includes('@127.0.0.1:')) return url
  const tls = `${url.includes('?') ? '&' : '?'}sslmode=verify-full&sslrootcert=${PATHS.authority}`
  return (
    withDatabaseHost(url, new URL(node.url).hostname) +
    (peer.ca_file === PATHS.authority ? tls : '')
  )
}

function findLocalAdmin(server: Server, { signIn }: Answers): Site['admin'] {
  if (signIn.method !== 'pam') return undefined
  const account = server.account(signIn.admin)
  const isLocal = `\n${server.read('/etc/passwd')?.toString()}`.includes(`\n${signIn.admin}:`)
  if (account === undefined || !isLocal) return undefined
  const { name, uid, gid, home } = account
  return { name, uid, gid, home }
}
