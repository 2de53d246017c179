import { type GpuReport, gpuReport } from '../../launcher/gpu-report.ts'
import type {
  ClusterRow,
  DeadlineChange,
  NewNode,
  NodeRow,
  NodeStore,
  Renewal,
} from '../../nodes/cluster-node.ts'
import { sendHint } from '../hints.ts'
import { storableText } from '../storable-text.ts'
import type { Columns } from './columns.ts'
import { PostgresStore } from './postgres-store.ts'

/** A row of the table `atelier.nodes` with the columns of `NODE_COLUMNS`. */
type NodeTableRow = Columns<Omit<NodeRow, 'deadline' | 'maintained' | 'gpus'>> & {
  readonly deadline: Date | null
  readonly deadline_reason: string | null
  readonly maintained_from: Date | null
  readonly maintained_until: Date | null
  readonly gpus: unknown
}

/** SQL condition for a valid lease. A node that shut down normally has none. */
const LEASED = 'nodes.lease_until > now() and nodes.left_at is null'

/** The columns to read: the whole row, and whether its lease is valid. */
const NODE_COLUMNS = `nodes.*, ${LEASED} as leased, now() as now`

function toNode(row: NodeTableRow): NodeRow {
  const { data: gpus } = gpuReport.safeParse(row.gpus)
  const { maintained_from: from, maintained_until: until } = row
  return {
    name: row.name,
    installation: row.installation,
    bootId: row.boot_id,
    url: row.url,
    gossipAddress: row.gossip_address,
    version: row.version,
    epoch: row.epoch,
    draining: row.draining,
    ...(row.deadline && { deadline: { at: row.deadline, reason: row.deadline_reason } }),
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
  }: NewNode) {
    const rebooted = "nodes.left_at < now() - $10 * interval '1 millisecond'"
    const values = [name, installation, bootId, url, gossipAddress, version]
    return this.#change(
      `insert into atelier.nodes
         (name, installation, boot_id, url, gossip_address, version, lease_until, processors, memory_bytes)
       values ($1, $2, $3, $4, $5, $6, ${LEASE('$7')}, $8, $9)
       on conflict (name) do update set
         installation = excluded.installation, boot_id = excluded.boot_id, url = excluded.url,
         gossip_address = excluded.gossip_address, version = excluded.version,
         processors = excluded.processors, memory_bytes = excluded.memory_bytes,
         epoch = nodes.epoch + 1, started_at = now(), renewed_at = now(),
         lease_until = excluded.lease_until, left_at = null, lost_at = null,
         maintained_from = case when ${rebooted} then nodes.left_at else nodes.maintained_from end,
         maintained_until = case when ${rebooted} then now() else nodes.maintained_until end,
         database_ms = null, listening = null, clock_ahead_ms = null
       where nodes.lease_until <= now() or nodes.left_at is not null
         or nodes.installation = excluded.installation
       returning ${NODE_COLUMNS}`,
      [
        ...values.map((value) => (value === null ? null : storableText(value))),
        lease,
        capacity?.processors ?? null,
        capacity?.memoryBytes ?? null,
        bootedAt === undefined ? null : Date.now() - bootedAt,
      ],
    )
  }

  async renew({ name, bootId, lease, ...state }: Renewal): Promise<NodeRow | undefined> {
    const { url = null, gossipAddress = null, databaseMs = null, listening = null } = state
    const { clockAheadMs = null } = state
    // Send no hint, because leases are renewed every few seconds.
    const [row] = await this.database.query<NodeTableRow>(
      `update atelier.nodes set renewed_at = now(), lease_until = ${LEASE('$3')},
         lost_at = null, left_at = null, database_ms = $4, listening = $5,
         url = coalesce($6, url), gossip_address = coalesce($7, gossip_address),
         clock_ahead_ms = $8
       where name = $1 and boot_id = $2 returning ${NODE_COLUMNS}`,
      [storableText(name), bootId, lease, databaseMs, listening, url, gossipAddress, clockAheadMs],
    )
    return row && toNode(row)
  }

  async noteGpus(name: string, gpus: GpuReport | undefined, isNews: boolean): Promise<void> {
    const sql = `update atelier.nodes set gpus = $2::jsonb where name = $1 returning ${NODE_COLUMNS}`
    const values = [storableText(name), gpus === undefined ? null : JSON.stringify(gpus)]
    await (isNews ? this.#change(sql, values) : this.database.query(sql, values))
  }

  async release({ name, bootId }: Pick<NodeRow, 'name' | 'bootId'>): Promise<void> {
    await this.#change(
      `update atelier.nodes set left_at = now()
       where name = $1 and boot_id = $2 returning ${NODE_COLUMNS}`,
      [storableText(name), bootId],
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
    { deadline, reason }: DeadlineChange = {},
  ): Promise<NodeRow | undefined> {
    // A deadline in the past would spare the sessions that have started since.
    return this.#change(
      `update atelier.nodes set draining = $2,
         deadline = case when $3 then deadline when $4::timestamptz is not null then greatest($4, now()) end,
         deadline_reason = case when $5 then deadline_reason else $6 end
       where name = $1 returning ${NODE_COLUMNS}`,
      [
        storableText(name),
        draining,
        deadline === undefined,
        deadline ?? null,
        reason === undefined,
        reason ? storableText(reason) : null,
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
