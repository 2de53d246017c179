import type { SessionChanges } from '../../../sessions/session-store.ts'
import type { ReasonCode, Session, StopCode } from '../../../sessions/session.ts'
import { toAssignments, type Columns } from '../columns.ts'
import { type Coded, coded, codeOf } from './reason-codes.ts'

export type SessionRow = Columns<
  Omit<Session, 'app' | 'reasonCode' | 'stopCode' | 'startedAt' | 'isResumed' | 'isMovable'>
> & {
  readonly site_app: Session['app'] | null
  readonly coded_reason: Coded<ReasonCode> | null
  readonly coded_stop_reason: Coded<StopCode> | null
  /** Null until the first restart. */
  readonly begun_at: Date | null
  readonly resumed_epoch: number | null
  readonly movable_epoch: number | null
  readonly idempotency_fingerprint: string | null
}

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
    reasonCode: codeOf(row.reason, row.coded_reason),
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
    stopCode: codeOf(row.stop_reason, row.coded_stop_reason),
    ...(row.resumed_epoch === row.epoch && { isResumed: true }),
    ...(row.server_failures ? { serverFailures: row.server_failures } : {}),
    ...(row.movable_epoch === row.epoch && { isMovable: true }),
    ...(row.failed_start?.epoch === row.epoch - 1 && { failedStart: row.failed_start }),
    sharedApps: row.shared_apps ?? null,
    programs: row.programs ?? null,
    ...(row.active_cause && { activeCause: row.active_cause }),
  }
}

/** Returns the column `ide`. Apps are stored as `vscode`, because the column's constraint allows only IDEs. */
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
  profile: 'profile',
  options: 'options',
  stopReason: 'stop_reason',
  stopCode: 'coded_stop_reason',
  sharedApps: 'shared_apps',
  programs: 'programs',
  serverFailures: 'server_failures',
  activeCause: 'active_cause',
} as const satisfies Record<keyof SessionChanges, keyof SessionRow>

/** Like `toAssignments`, for the changes of a session. */
export function assignments(changes: SessionChanges, first: number) {
  const { reason, reasonCode, stopReason, stopCode } = changes
  const codes = {
    reasonCode: reason === undefined ? undefined : coded(reason, reasonCode),
    stopCode: stopReason === undefined ? undefined : coded(stopReason, stopCode),
  }
  return toAssignments(COLUMNS, { ...changes, ...codes }, first)
}
