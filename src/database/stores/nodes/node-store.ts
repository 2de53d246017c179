import { type GpuReport, gpuReport } from '../../../launcher/gpu-report.ts'
import {
  type ClusterRow,
  type DeadlineChange,
  EARLIER_BOOT_SILENCE_MS,
  type FailedRun,
  type NewNode,
  type NodeRow,
  type NodeStore,
  PROTOCOL_LEVEL,
  type Renewal,
} from '../../../nodes/cluster-node.ts'
import { sendHint } from '../../hints.ts'
import { storableText } from '../../storable-text.ts'
import type { Columns } from '../columns.ts'
import { PostgresStore } from '../postgres-store.ts'

/** A row of the table `atelier.nodes` with the columns of `NODE_COLUMNS`. */
type NodeTableRow = Columns<
  Omit<
    NodeRow,
    'deadline' | 'maintained' | 'gpus' | 'memory' | 'size' | 'protocolLevel' | 'isRetiring'
  >
> & {
  readonly deadline: Date | null
  readonly deadline_reason: string | null
  readonly drain_version: number
  readonly maintained_from: Date | null
  readonly maintained_until: Date | null
  readonly gpus: unknown
  readonly processors: number | null
  readonly memory_bytes: string | null
  readonly available_memory_bytes: string | null
  readonly fence_tried_at: Date | null
  readonly retiring_since: Date | null
  // A starting node reads the table before the migrations have added these columns.
  readonly protocol_level?: number | null
  readonly protocol_boot_id?: string | null
}

/** SQL condition for a valid lease. A node that shut down normally has none. */
const LEASED = 'nodes.lease_until > now() and nodes.left_at is null'

/** The columns to read: the whole row, and whether its lease is valid. */
const NODE_COLUMNS = `nodes.*, ${LEASED} as leased, now() as now`

/** SQL condition for a server that was declared dead or fenced since it was last lost. */
const DEAD = 'coalesce(nodes.dead_at >= nodes.lost_at, false)'

/** SQL for the key of a starting server in `refused_installations`. */
const refusalKey = (installation: string, boot: string): string =>
  `(case when nodes.installation = ${installation} then ${boot} else ${installation} end)`
const NEWCOMER = refusalKey('excluded.installation', 'excluded.server_boot')

/** SQL condition for a server that has run at the same time as the holder of the name, and so is another one. */
const isRival = (
  key: string,
): string => `coalesce((nodes.refused_installations ->> ${key})::timestamptz
  < greatest(nodes.renewed_at, nodes.left_at), false)`

/** SQL condition for a starting node that continues the retirement in its row. A new server with that name does not. */
const STILL_RETIRES = 'nodes.installation = excluded.installation'

/** SQL for the sessions and jobs of a node that have not ended. */
const SESSIONS = `select from atelier.sessions where node = nodes.name and state not in ('Stopped', 'Failed')`
const JOBS = `select from atelier.jobs where node = nodes.name and state not in ('Finished', 'Failed', 'Killed', 'Canceled')`

/** SQL condition under which a starting node gets a name that has a row. */
const GETS_NAME = `case
  when nodes.installation = excluded.installation and coalesce(nodes.server_boot = excluded.server_boot, true) then true
  when ${DEAD} then true
  when ${isRival(NEWCOMER)} then false
  when not (${LEASED}) then true
  else nodes.installation = excluded.installation
    and nodes.renewed_at < now() - ${EARLIER_BOOT_SILENCE_MS} * interval '1 millisecond' end`

/** Returns the level of a node's last start. Releases that record none leave the level of an earlier start in the row. */
function protocolLevelOf(row: NodeTableRow): number {
  return row.protocol_boot_id === row.boot_id ? (row.protocol_level ?? 0) : 0
}

function toNode(row: NodeTableRow): NodeRow {
  const { data: gpus } = gpuReport.safeParse(row.gpus)
  const { maintained_from: from, maintained_until: until } = row
  const { memory_bytes: total, available_memory_bytes: available } = row
  const isSinceLoss = (time: Date | null): time is Date =>
    !!time && !!row.lost_at && time >= row.lost_at
  return {
    name: row.name,
    installation: row.installation,
    bootId: row.boot_id,
    url: row.url,
    gossipAddress: row.gossip_address,
    version: row.version,
    protocolLevel: protocolLevelOf(row),
    epoch: row.epoch,
    draining: row.draining,
    ...(row.drain_version > 0 && { drainVersion: row.drain_version }),
    ...(row.deadline && { deadline: { at: row.deadline, reason: row.deadline_reason } }),
    ...(row.retiring_since && { isRetiring: true }),
    ...(row.retired_at && { retiredAt: row.retired_at }),
    ...(from && until && { maintained: { from, until } }),
    joinedAt: row.joined_at,
    startedAt: row.started_at,
    renewedAt: row.renewed_at,
    leaseUntil: row.lease_until,
    leased: row.leased,
    now: row.now,
    leftAt: row.left_at,
    lostAt: row.lost_at,
    databaseMs: row.database_ms,
    listening: row.listening,
    clockAheadMs: row.clock_ahead_ms,
    ...(gpus && { gpus }),
    ...(total &&
      available && { memory: { totalBytes: Number(total), availableBytes: Number(available) } }),
    ...(total && row.processors && { size: { cpus: row.processors, memoryBytes: Number(total) } }),
    ...(row.start_problem && { startProblem: row.start_problem }),
    ...(row.demoted_at && { demotedAt: row.demoted_at }),
    ...(isSinceLoss(row.dead_at) && { deadAt: row.dead_at }),
    ...(isSinceLoss(row.fence_tried_at) &&
      row.fence_problem && { fenceProblem: row.fence_problem }),
  }
}

const LEASE = (place: string): string => `now() + ${place} * interval '1 millisecond'`

export class PostgresNodeStore extends PostgresStore implements NodeStore {
  async cluster(own: {
    keyFingerprint: string
    protocol: number
    id?: string
  }): Promise<ClusterRow> {
    await this.database.query(
      `insert into atelier.cluster (key_fingerprint, protocol, id)
       values ($1, $2, coalesce($3, gen_random_uuid())) on conflict do nothing`,
      [own.keyFingerprint, own.protocol, own.id ?? null],
    )
    const [row] = await this.database.query<ClusterRow>(
      `select id, key_fingerprint as "keyFingerprint", protocol, clock_timestamp() as now
       from atelier.cluster`,
    )
    if (row === undefined) throw new Error('the row of the cluster is missing')
    return row
  }

  async resetCluster(): Promise<boolean> {
    const rows = await this.database.query(
      `delete from atelier.cluster
       where not exists (select from atelier.nodes where ${LEASED}) returning id`,
    )
    return rows.length > 0
  }

  async all(): Promise<readonly NodeRow[]> {
    const rows = await this.database.query<NodeTableRow>(
      `select ${NODE_COLUMNS} from atelier.nodes order by name`,
    )
    return rows.map(toNode)
  }

  async register({
    name,
    installation,
    bootId,
    url,
    gossipAddress,
    version,
    lease,
    capacity,
    bootedAt,
    serverBoot,
    isReplaceable = false,
  }: NewNode) {
    const rebooted = "nodes.left_at < now() - $10 * interval '1 millisecond'"
    const values = [name, installation, bootId, url, gossipAddress, version]
    const row = await this.#change(
      `insert into atelier.nodes
         (name, installation, boot_id, url, gossip_address, version, lease_until, processors, memory_bytes, server_boot,
          protocol_boot_id, protocol_level)
       values ($1, $2, $3, $4, $5, $6, ${LEASE('$7')}, $8, $9, $11, $3, $12)
       on conflict (name) do update set
         installation = excluded.installation, boot_id = excluded.boot_id, url = excluded.url,
         gossip_address = excluded.gossip_address, version = excluded.version,
         protocol_boot_id = excluded.boot_id, protocol_level = excluded.protocol_level,
         processors = excluded.processors, memory_bytes = excluded.memory_bytes, server_boot = excluded.server_boot,
         epoch = nodes.epoch + 1, started_at = now(), renewed_at = now(),
         lease_until = excluded.lease_until, left_at = null, lost_at = null,
         maintained_from = case when ${rebooted} then nodes.left_at else nodes.maintained_from end,
         maintained_until = case when ${rebooted} then now() else nodes.maintained_until end,
         draining = nodes.draining and (nodes.retiring_since is null or ${STILL_RETIRES}),
         retiring_since = case when ${STILL_RETIRES} then nodes.retiring_since end,
         retired_at = case when ${STILL_RETIRES} then nodes.retired_at end,
         database_ms = null, listening = null, clock_ahead_ms = null,
         refused_installations = nodes.refused_installations - coalesce(${NEWCOMER}, '')
       where ${GETS_NAME}
       returning ${NODE_COLUMNS}`,
      [
        ...values.map((value) => (value === null ? null : storableText(value))),
        lease,
        capacity?.processors ?? null,
        capacity?.memoryBytes ?? null,
        bootedAt === undefined ? null : Date.now() - bootedAt,
        serverBoot ?? null,
        PROTOCOL_LEVEL,
      ],
    )
    if (row !== undefined || isReplaceable) return row
    const key = refusalKey('$2::text', '$3::text')
    await this.database.query(
      `update atelier.nodes set refused_installations = refused_installations || jsonb_build_object(${key}, now())
       where name = $1 and not refused_installations ? ${key}`,
      [name, installation, serverBoot ?? ''].map(storableText),
    )
    return undefined
  }

  async predecessor(node: Pick<NewNode, 'name' | 'installation' | 'serverBoot'>) {
    const [row] = await this.database.query<NodeTableRow>(
      `select ${NODE_COLUMNS} from atelier.nodes
       where name = $1 and installation <> $2 and server_boot <> $3 and not (${LEASED}) and not ${isRival('$2::text')}`,
      [storableText(node.name), storableText(node.installation), node.serverBoot ?? null],
    )
    return row && toNode(row)
  }

  async renew({ name, bootId, lease, ...state }: Renewal): Promise<NodeRow | undefined> {
    const { url = null, gossipAddress = null, databaseMs = null, listening = null } = state
    const { clockAheadMs = null, availableMemoryBytes = null } = state
    // Send no hint, because leases are renewed every few seconds.
    const [row] = await this.database.query<NodeTableRow>(
      `update atelier.nodes set renewed_at = now(), lease_until = ${LEASE('$3')},
         lost_at = null, left_at = null, database_ms = $4, listening = $5,
         url = coalesce($6, url), gossip_address = coalesce($7, gossip_address),
         clock_ahead_ms = $8, available_memory_bytes = $9
       where name = $1 and boot_id = $2 returning ${NODE_COLUMNS}`,
      [
        storableText(name),
        bootId,
        lease,
        databaseMs,
        listening,
        url,
        gossipAddress,
        clockAheadMs,
        availableMemoryBytes,
      ],
    )
    return row && toNode(row)
  }

  async noteGpus(name: string, gpus: GpuReport | undefined, isNews: boolean): Promise<void> {
    const sql = `update atelier.nodes set gpus = $2::jsonb where name = $1 returning ${NODE_COLUMNS}`
    const values = [storableText(name), gpus === undefined ? null : JSON.stringify(gpus)]
    await (isNews ? this.#change(sql, values) : this.database.query(sql, values))
  }

  async noteStartProblem(name: string, problem: string | null): Promise<void> {
    await this.#change(
      `update atelier.nodes set start_problem = $2, failed_run = null, demoted_at = null
       where name = $1 returning ${NODE_COLUMNS}`,
      [storableText(name), problem && storableText(problem)],
    )
  }

  async noteFailedRun(name: string, { id, user, ranUserCode }: FailedRun): Promise<boolean> {
    const row = await this.#change(
      `update atelier.nodes set failed_run = $2, demoted_at = case when not $4 or demoted_at is not null
         or exists (select from atelier.session_history where id = failed_run and user_name <> $3) then now() end
       where name = $1 and start_problem is null returning ${NODE_COLUMNS}`,
      [...[name, id, user].map(storableText), ranUserCode],
    )
    return row?.demotedAt !== undefined
  }

  async clearFailedRuns(name: string): Promise<void> {
    await this.#change(
      `update atelier.nodes set failed_run = null, demoted_at = null
       where name = $1 and failed_run is not null returning ${NODE_COLUMNS}`,
      [storableText(name)],
    )
  }

  async markDead(name: string): Promise<NodeRow | undefined> {
    return this.#change(
      `update atelier.nodes set dead_at = now(), lost_at = coalesce(lost_at, now()), fence_problem = null
       where name = $1 and not (${LEASED}) returning ${NODE_COLUMNS}`,
      [storableText(name)],
    )
  }

  async claimFencing(
    { name, epoch }: Pick<NodeRow, 'name' | 'epoch'>,
    everyMs: number,
  ): Promise<boolean> {
    const rows = await this.database.query(
      `update atelier.nodes set fence_tried_at = now(), fence_problem = null
       where name = $1 and epoch = $2 and lost_at is not null
         and coalesce(fence_tried_at < now() - $3 * interval '1 millisecond', true) returning name`,
      [storableText(name), epoch, everyMs],
    )
    return rows.length > 0
  }

  async noteFenceProblem(name: string, problem: string): Promise<void> {
    await this.#change(
      `update atelier.nodes set fence_problem = $2 where name = $1 returning ${NODE_COLUMNS}`,
      [name, problem].map(storableText),
    )
  }

  async release({ name, bootId }: Pick<NodeRow, 'name' | 'bootId'>, idleMs = 0): Promise<void> {
    await this.#change(
      `update atelier.nodes set left_at = now() - $3 * interval '1 millisecond'
       where name = $1 and boot_id = $2 returning ${NODE_COLUMNS}`,
      [storableText(name), bootId, idleMs],
    )
  }

  async lose({ name, epoch }: Pick<NodeRow, 'name' | 'epoch'>): Promise<NodeRow | undefined> {
    return this.#change(
      `update atelier.nodes set epoch = epoch + 1, lost_at = now()
       where name = $1 and epoch = $2 and lease_until <= now() and lost_at is null
       returning ${NODE_COLUMNS}`,
      [storableText(name), epoch],
    )
  }

  async setDraining(
    name: string,
    draining: boolean,
    change: DeadlineChange = {},
  ): Promise<NodeRow | undefined> {
    return this.#drain(name, { ...change, draining, retires: false })
  }

  async retire(name: string, change: DeadlineChange = {}): Promise<NodeRow | undefined> {
    return this.#drain(name, { ...change, draining: true, retires: true })
  }

  /** Each statement that gives work to a node locks its row. So this one sees all work that has preceded `retire`. */
  async markRetired(name: string, shared: readonly string[]): Promise<NodeRow | undefined> {
    return this.#change(
      `update atelier.nodes set retired_at = now()
       where name = $1 and retiring_since is not null and retired_at is null
         and not exists (${SESSIONS} and cluster is null)
         and not exists (${JOBS} and submitted_at is not null and coalesce(cluster <> all($2), true))
       returning ${NODE_COLUMNS}`,
      [storableText(name), shared],
    )
  }

  async forget({ name, epoch }: Pick<NodeRow, 'name' | 'epoch'>): Promise<boolean> {
    const removed = await this.#change(
      `delete from atelier.nodes where name = $1 and epoch = $2 and lost_at is not null
         and not exists (${SESSIONS}) and not exists (${JOBS}) returning ${NODE_COLUMNS}`,
      [storableText(name), epoch],
    )
    return removed !== undefined
  }

  async #drain(
    name: string,
    {
      draining,
      retires,
      deadline,
      reason,
      seenVersion,
    }: DeadlineChange & Record<'draining' | 'retires', boolean>,
  ): Promise<NodeRow | undefined> {
    // A deadline in the past would spare the sessions that have started since.
    return this.#change(
      `update atelier.nodes set draining = $2, drain_version = drain_version + 1,
         deadline = case when $3 then deadline when $4::timestamptz is not null then greatest($4, now()) end,
         deadline_reason = case when $5 then deadline_reason else $6 end,
         retiring_since = case when $7 then coalesce(retiring_since, now()) when $2 then retiring_since end,
         retired_at = case when $2 then retired_at end
       where name = $1 and coalesce(drain_version = $8, true) returning ${NODE_COLUMNS}`,
      [
        storableText(name),
        draining,
        deadline === undefined,
        deadline ?? null,
        reason === undefined,
        reason ? storableText(reason) : null,
        retires,
        seenVersion ?? null,
      ],
    )
  }

  async remove(name: string): Promise<boolean> {
    const removed = await this.#change(
      `delete from atelier.nodes where name = $1 and not (${LEASED}) returning ${NODE_COLUMNS}`,
      [storableText(name)],
    )
    return removed !== undefined
  }

  async #change(sql: string, values: readonly unknown[]): Promise<NodeRow | undefined> {
    const [row] = await this.database.query<NodeTableRow>(sql, values)
    if (row === undefined) return undefined
    sendHint(this.database, { kind: 'node', id: row.name, version: row.epoch })
    return toNode(row)
  }
}
