import { once } from 'node:events'
import { connect } from 'node:net'
import { resolve } from 'node:path'
import { findLaterFirst } from '../../setup/other-first.ts'
import { parseAddress } from '../../setup/parse-answers.ts'
import { PATHS, PEER_PORT } from '../../setup/paths.ts'
import {
  findCause,
  findOwnUrl,
  readDatabase,
  readOwnDatabase,
} from '../../setup/read-surroundings.ts'
import { parseRecord, reopenRecord, type SetupRecord } from '../../setup/record.ts'
import { hasNoConfig } from '../../setup/refusals.ts'
import type { Server } from '../../setup/server.ts'
import { describeSite, parseSiteDescription, withDatabaseHost } from '../../setup/site.ts'
import { hasBegun, type Origin } from '../../setup/step.ts'
import { findBasis } from '../../setup/steps/configuration.ts'
import { readStoredSite } from '../../setup/stored-site.ts'
import { isDatedBackup } from '../../supervisor/backup.ts'
import { readBackup } from '../../supervisor/backup-file.ts'
import { tryJson } from '../../system/fallbacks.ts'
import type { Known } from './collect-answers.ts'
import type { SetupFlags } from './flags.ts'
import { readTextFile } from './questions.ts'
import { refusal } from './refusal.ts'

const ANSWER_MS = 3000

/** Returns where the site of this run comes from, and the record that fits it. */
export async function readOrigin(server: Server, flags: SetupFlags): Promise<Known> {
  const current = parseRecord(server.read(PATHS.record))
  // A server that was configured by hand since the removal is none of ours.
  const stored =
    current ?? (hasNoConfig({ server }) ? parseRecord(server.read(PATHS.removedRecord)) : undefined)
  const record = stored && { ...stored, basis: findBasis(stored) }
  const origin = await chooseOrigin(server, flags, current)
  const isUnfinishedPromotion =
    flags.follow !== undefined && record?.origin === 'restore' && !hasBegun({ record }, 'services')
  const hasNewRole =
    origin.kind === 'join'
      ? record?.origin !== 'join' &&
        (server.stat(PATHS.replacedBy) !== undefined || isUnfinishedPromotion)
      : record?.origin === 'join' && flags.promote === true
  const isReopened = record !== undefined && (current === undefined || hasNewRole)
  return { server, origin, isReopened, record: isReopened ? reopenRecord(record) : record }
}

async function chooseOrigin(
  server: Server,
  flags: SetupFlags,
  record: SetupRecord | undefined,
): Promise<Origin> {
  const { join, follow, promote, restore } = flags
  if (join !== undefined) return joinedOrigin(join)
  if (follow !== undefined)
    return followedOrigin(server, requireCluster(server, record), parseAddress(follow))
  if (promote) return promotedOrigin(server, requireCluster(server, record))
  return restore === undefined ? { kind: 'new' } : restoredOrigin(restore)
}

async function joinedOrigin(file: string): Promise<Origin> {
  const site = parseSiteDescription(tryJson(readTextFile(file)), file)
  // The file may be older than some users, passwords and members of groups.
  const { accounts } =
    site.answers.database === 'local' ? await readStoredSite(site).catch(() => site) : site
  return { kind: 'join', site: { ...site, accounts } }
}

function requireCluster(server: Server, record: SetupRecord | undefined): SetupRecord {
  if (record === undefined || server.stat(PATHS.authorityKey) === undefined)
    throw refusal(
      'This server is no node of an encrypted cluster. Use --join with a new site file, or --restore with a backup.',
    )
  if (record.answers.database !== 'local')
    throw refusal(
      'The database of this cluster is on none of its nodes. Use --join with a new site file, or --restore with a backup.',
    )
  return record
}

async function restoredOrigin(file: string): Promise<Origin & { readonly kind: 'restore' }> {
  const { about, tables } = await readBackup(file)
  // A damaged backup must show before anything is installed.
  for await (const table of tables) void table
  const site = about.site === undefined ? undefined : parseSiteDescription(about.site, file)
  const { madeAt, clusterKey } = about
  return { kind: 'restore', file: resolve(file), madeAt, clusterKey, site }
}

async function followedOrigin(
  server: Server,
  record: SetupRecord,
  address: string,
): Promise<Origin> {
  if (server.addresses.includes(address))
    throw refusal(`${address} is this server's own address. Name that of the first server.`)
  const own = describeSite(server, record.answers)
  const url = withDatabaseHost(own.databaseUrl, address)
  const [present, next] = await Promise.all([
    readOwnDatabase(server),
    readDatabase({ url }).catch((error: unknown) => {
      throw refusal(
        `${address} has no database of this cluster: ${findCause(error)}. Name the first server, or run "atelier setup --promote" on one node.`,
      )
    }),
  ])
  if (present !== undefined && present.firstSince > next.firstSince)
    throw refusal(`The database at ${address} is an earlier one, which has been replaced.`)
  const site = await readStoredSite(own, url)
  // A restored database first has the site of the lost server.
  if (site.databaseUrl === withDatabaseHost(site.databaseUrl, address))
    return { kind: 'join', site }
  throw refusal(`${address} is not the first server yet. Let its setup finish.`)
}

async function promotedOrigin(server: Server, record: SetupRecord): Promise<Origin> {
  // The same command continues an interrupted run.
  if (record.origin !== 'join' && hasBegun({ record }, 'services')) return { kind: 'new' }
  const newest = server.list(PATHS.recentBackups).filter(isDatedBackup).toSorted().at(-1)
  const origin =
    newest === undefined ? undefined : await restoredOrigin(`${PATHS.recentBackups}/${newest}`)
  const site = origin?.site
  if (origin === undefined || site === undefined)
    throw refusal(
      `This node has no backup of the site in ${PATHS.recentBackups}. Promote another one, or use --restore on a fresh server.`,
    )
  const { hostname: old, port } = new URL(
    record.origin === 'join' ? `${findOwnUrl(server)}` : site.databaseUrl,
  )
  const others = (site.addresses ?? []).filter(
    (address) => address !== old && !server.addresses.includes(address),
  )
  const [isOldThere, successor] = await Promise.all([
    !server.addresses.includes(old) && answersAt(old, [Number(port), PEER_PORT]),
    findLaterFirst(site, others, 0),
  ])
  if (successor !== undefined)
    throw refusal(
      `${successor} has become the first server already. Run: atelier setup --follow ${successor}`,
    )
  if (isOldThere)
    throw refusal(
      `The first server still answers at ${old}, and a cluster must not have two. Repair it, or switch it off.`,
    )
  return { ...origin, isPromotion: true }
}

async function answersAt(host: string, ports: readonly number[]): Promise<boolean> {
  const attempts = ports.map(async (port) => {
    const socket = connect({ host, port, signal: AbortSignal.timeout(ANSWER_MS) })
    await once(socket, 'connect').finally(() => socket.destroy())
  })
  return (await Promise.allSettled(attempts)).some(({ status }) => status === 'fulfilled')
}
