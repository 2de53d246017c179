import type { Test } from 'tap'
import type { AuditEntry } from '../../src/audit/audit-entry.ts'
import { AuditLog } from '../../src/audit/audit-log.ts'
import { allEntries, type AuditFilter } from '../../src/audit/audit-store.ts'
import { chainKey } from '../../src/audit/chain.ts'
import { Spool } from '../../src/audit/spool.ts'
import { verifyChain } from '../../src/audit/verify.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import type { Database } from '../../src/database/connect.ts'
import { PostgresAuditStore } from '../../src/database/stores/audit/audit-store.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { silent } from '../fixtures/silent-log.ts'

/** The cluster key of all nodes in these tests. */
export const CLUSTER_KEY = Buffer.alloc(32, 1)
/** The key of their hashes. */
export const KEY = chainKey(new ClusterKey(CLUSTER_KEY))

type Changes = Partial<ConstructorParameters<typeof AuditLog>[0]> & { readonly directory?: string }

/** Starts the audit log of a node. With the `directory` of another, it is that node after a kill. */
export async function auditNode(t: Test, database: Database, changes: Changes = {}) {
  const directory = changes.directory ?? (await dataDirectory(t))
  const logged: Partial<AuditEntry>[] = []
  const info = ({ audit }: { audit: AuditEntry }) => void logged.push(audit)
  const log = { ...silent, info } as typeof silent
  const spool = new Spool({ directory, log })
  spool.load()
  const store = new PostgresAuditStore({ database })
  const parts = { node: 'n1', key: KEY, store, spool, log, hint: () => undefined }
  return { audit: new AuditLog({ ...parts, ...changes }), directory, logged, store, spool }
}

/** Returns the entries of the chain, oldest first. */
export async function entriesOf(database: Database, filter: AuditFilter = {}) {
  const entries: AuditEntry[] = []
  for await (const entry of allEntries(new PostgresAuditStore({ database }), filter)) {
    entries.push(entry)
  }
  return entries
}

/** Returns the problems of the chain, such as `removed 2-3`. */
export async function problemsOf(
  database: Database,
  options: Partial<Parameters<typeof verifyChain>[1]> = {},
): Promise<readonly string[]> {
  const entries = allEntries(new PostgresAuditStore({ database }), {}, options.after)
  const { problems } = await verifyChain(entries, { keys: [KEY], ...options })
  return problems.map(({ kind, from, to }) => `${kind} ${from}${from === to ? '' : `-${to}`}`)
}

/** Runs statements as the owner of the table can, with its triggers switched off. */
export async function tamper(database: Database, sql: string): Promise<void> {
  await database.query(`alter table atelier.audit_log disable trigger user; ${sql};
    alter table atelier.audit_log enable trigger user`)
}
