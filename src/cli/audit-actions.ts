import { existsSync } from 'node:fs'
import { pipeline } from 'node:stream/promises'
import { auditExport, type EXPORT_TYPES } from '../api/admin/audit-export.ts'
import type { Anchor } from '../audit/audit-entry.ts'
import { allEntries, type AuditFilter } from '../audit/audit-store.ts'
import { detailTexts } from '../audit/audit-text.ts'
import { displayName } from '../auth/users/operator.ts'
import { type ChainKey, chainKey } from '../audit/chain.ts'
import { searchEntries } from '../audit/search-entries.ts'
import { Spool } from '../audit/spool.ts'
import { problemSentence, restoreSentence, type Verdict, verifyChain } from '../audit/verify.ts'
import { ClusterKey } from '../auth/cluster-key.ts'
import { type Config, dataPaths } from '../config.ts'
import type { Database } from '../database/connect.ts'
import { PostgresAuditStore, recordCommand } from '../database/stores/audit/audit-store.ts'
import { systemCode } from '../errors.ts'
import { createLog } from '../log.ts'
import { visibleText } from '../log/visible-text.ts'
import { neverRan } from '../supervisor/instance-file.ts'
import { withOwnDatabase } from '../supervisor/own-database.ts'
import { formatTime } from '../system/formats/format-time.ts'
import { readKeyFile } from '../system/files/key-file.ts'
import type { ConfigOptions } from './options/config-options.ts'
import { readConfig } from './options/read-config.ts'
import type { CliContext } from './context.ts'
import type { JsonOption } from './describe.ts'
import { CommandFailure, EXIT, ExitWith } from './failure.ts'
import { print, textTable } from './print.ts'

type Options = ConfigOptions & JsonOption

export async function listAudit(
  context: CliContext,
  options: Options & AuditFilter & { readonly limit: number },
): Promise<void> {
  const latest = await withStore(context, readConfig(context, options), (store) =>
    searchEntries(store, options, { limit: options.limit }),
  )
  const items = latest.entries.toReversed()
  const rows = items.map((entry) => [
    String(entry.number),
    formatTime(entry.at),
    ...[entry.action, entry.user, entry.actor, entry.address].map((text) =>
      visibleText(displayName(text ?? '-')),
    ),
    detailTexts(entry)
      .map(([name, text]) => `${name}=${/[\s"=]/.test(text) ? JSON.stringify(text) : text}`)
      .join(' '),
  ])
  const headings = ['NUMBER', 'TIME', 'ACTION', 'USER', 'ACTOR', 'ADDRESS', 'DETAILS']
  const text = options.json ? visibleText(JSON.stringify({ items })) : textTable(headings, rows)
  context.stdout.write(`${text}\n`)
}

/** Prints all selected entries. */
export async function exportAudit(
  context: CliContext,
  options: Options & AuditFilter & { readonly format: keyof typeof EXPORT_TYPES },
): Promise<void> {
  await withStore(context, readConfig(context, options), async (store, database) => {
    await recordCommand(database, { action: 'admin.command', details: { command: 'audit export' } })
    await pipeline(auditExport(store, options.format, options), context.stdout, { end: false })
  })
}

interface VerifyOptions {
  readonly anchor?: Anchor
  readonly after?: number
  readonly keyFile?: readonly string[]
}

/** Checks the chain. Ends with exit code 1 if it has problems. */
export async function verifyAudit(
  context: CliContext,
  options: Options & VerifyOptions,
): Promise<void> {
  const config = readConfig(context, options)
  const { after = 0, keyFile = [] } = options
  const { clusterKey, audit: directory } = dataPaths(config)
  // The node of this server has noted the last entry that it saw.
  const spool = new Spool({ directory, log: createLog('silent', 'audit') })
  spool.load()
  const anchors = [options.anchor, spool.lastSeen].filter((anchor) => anchor !== undefined)
  const verdict = await withStore(context, config, (store) => {
    const keys = [clusterKey, ...keyFile].map(keyIn)
    return verifyChain(allEntries(store, {}, after), { keys, anchors, after })
  })
  const text = [...verdict.restores.map(restoreSentence), verdictText(verdict)].join('\n')
  print(context, options, { text, json: verdict })
  if (verdict.problems.length > 0) throw new ExitWith(EXIT.error)
}

function verdictText({ checked, last, problems }: Verdict): string {
  if (problems.length > 0) return problems.map(problemSentence).join('\n')
  if (last === null) return 'There are no entries to check.'
  return `Entries ${last.number - checked + 1} to ${last.number} are complete and unchanged.\nAnchor: ${last.number}:${last.hash}`
}

function keyIn(file: string): ChainKey {
  try {
    return chainKey(new ClusterKey(readKeyFile(file)))
  } catch (cause) {
    if (systemCode(cause) === undefined) throw cause
    const message = `Cannot read the cluster key in ${file} (${systemCode(cause)}). Run this command as root on a node.`
    throw new CommandFailure('FAILED', message, { cause })
  }
}

async function withStore<T>(
  { account: { root } }: CliContext,
  config: Config,
  use: (store: PostgresAuditStore, database: Database) => Promise<T>,
): Promise<T> {
  // Without this check, the command would create a database.
  if (config.database.url === undefined && !existsSync(dataPaths(config).postgres))
    throw neverRan(config)
  const own = { config, root, log: createLog('silent', 'audit'), applicationName: 'atelier audit' }
  try {
    return await withOwnDatabase(own, (database) =>
      use(new PostgresAuditStore({ database }), database),
    )
  } catch (cause) {
    if (systemCode(cause) !== '42P01') throw cause
    const message =
      'The database has no audit log. A node of this version creates it at its first start.'
    throw new CommandFailure('FAILED', message, { cause })
  }
}
