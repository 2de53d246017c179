import type { SessionChanges } from '../../sessions/session-store.ts'
import type {
  Location,
  ReasonCode,
  Session,
  SessionLimits,
  StopCode,
} from '../../sessions/session.ts'
import { storableText } from '../storable-text.ts'
import { type Coded, coded, reasonCodeOf, stopCodeOf } from './reason-codes.ts'

/** A row of the table `atelier.sessions` as `pg` reads it. */
export type SessionRow = {
  readonly id: string
  readonly user_name: string
  readonly name: string | null
  readonly ide: Session['ide']
  readonly site_app: Session['app'] | null
  readonly python: string | null
  readonly r: string | null
  readonly profile: string | null
  readonly cluster: string | null
  readonly options: Session['options']
  readonly folder: string | null
  readonly limits: SessionLimits | null
  readonly desired: Session['desired']
  readonly state: Session['state']
  readonly reason: string | null
  readonly coded_reason: Coded<ReasonCode> | null
  readonly log_tail: string | null
  readonly node: string
  readonly epoch: number
  readonly version: number
  readonly job_id: string | null
  readonly cluster_job_id: string | null
  readonly location: Location | null
  readonly created_at: Date
  /** Null until the first restart. */
  readonly begun_at: Date | null
  readonly state_at: Date
  readonly last_used_at: Date
  readonly idempotency_fingerprint: string | null
  readonly last_busy_at: Date | null
  readonly keep_until: Date | null
  readonly stop_reason: string | null
  readonly coded_stop_reason: Coded<StopCode> | null
  readonly resumed_epoch: number | null
  readonly shared_apps: Session['sharedApps']
  readonly programs: Session['programs']
}

/** Converts a row to a session. */
export function toSession(row: SessionRow): Session {
  return {
    id: row.id,
    user: row.user_name,
    name: row.name,
    ide: row.site_app?.name ?? row.ide,
    ...(row.site_app && { app: row.site_app }),
    python: row.python,
    r: row.r,
    profile: row.profile,
    cluster: row.cluster,
    options: row.options,
    folder: row.folder,
    limits: row.limits,
    desired: row.desired,
    state: row.state,
    reason: row.reason,
    reasonCode: reasonCodeOf(row.reason, row.coded_reason),
    logTail: row.log_tail,
    node: row.node,
    epoch: row.epoch,
    version: row.version,
    jobId: row.job_id,
    ...(row.cluster_job_id != null && { clusterJobId: row.cluster_job_id }),
    location: row.location,
    createdAt: row.created_at,
    startedAt: row.begun_at ?? row.created_at,
    stateAt: row.state_at,
    lastUsedAt: row.last_used_at,
    lastBusyAt: row.last_busy_at,
    keepUntil: row.keep_until,
    stopReason: row.stop_reason,
    stopCode: stopCodeOf(row.stop_reason, row.coded_stop_reason),
    ...(row.resumed_epoch === row.epoch && { isResumed: true }),
    sharedApps: row.shared_apps ?? null,
    programs: row.programs ?? null,
  }
}

/** Returns the column `ide`. Nodes of release 17db7533 reach an app as they reach VS Code, and fail on other names. */
export function storedIde({ ide, app }: Pick<Session, 'ide' | 'app'>): string {
  return app === undefined ? ide : 'vscode'
}

const COLUMNS = {
  name: 'name',
  desired: 'desired',
  state: 'state',
  reason: 'reason',
  reasonCode: 'coded_reason',
  logTail: 'log_tail',
  node: 'node',
  epoch: 'epoch',
  jobId: 'job_id',
  clusterJobId: 'cluster_job_id',
  location: 'location',
  keepUntil: 'keep_until',
  stopReason: 'stop_reason',
  stopCode: 'coded_stop_reason',
  sharedApps: 'shared_apps',
  programs: 'programs',
} as const satisfies Record<keyof SessionChanges, keyof SessionRow>

/**
 * Builds the assignments of an UPDATE, with values numbered from `first`. A new state also sets
 * `state_at`.
 */
export function assignments(
  changes: SessionChanges,
  first: number,
): { readonly sql: string; readonly values: readonly unknown[] } {
  const parts = ['version = version + 1']
  const values: unknown[] = []
  const { reason, reasonCode, stopReason, stopCode } = changes
  const columns = {
    ...changes,
    reasonCode: reason === undefined ? undefined : coded(reason, reasonCode),
    stopCode: stopReason === undefined ? undefined : coded(stopReason, stopCode),
  }
  for (const key of Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]) {
    const value = columns[key]
    if (value === undefined) continue
    const place = `$${first + values.length}`
    values.push(storable(value))
    parts.push(`${COLUMNS[key]} = ${place}`)
    if (key === 'state') {
      parts.push(`state_at = case when state = ${place} then state_at else now() end`)
    }
  }
  return { sql: parts.join(', '), values }
}

/** Converts a value for a statement: objects become JSON. */
export function storable(value: string | number | object | null): unknown {
  if (typeof value === 'string') return storableText(value)
  if (typeof value !== 'object' || value === null || value instanceof Date) return value
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'string' ? storableText(part) : part,
  )
}
