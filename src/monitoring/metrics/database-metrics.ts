import { WRITE_REFUSALS, type WriteRefusal } from '../../database/database-errors.ts'
import type { HintListener } from '../../database/hints.ts'
import { by, type Metric, type Took } from './metric.ts'

interface DatabaseSource {
  readonly database: {
    readonly connections: { readonly open: number; readonly idle: number; readonly waiting: number }
    readonly took: Took
    readonly failures: number
  }
  readonly writeRefusal: WriteRefusal | undefined
  readonly hints: Pick<HintListener, 'listening' | 'record'>
  /**
   * For how many ms this node's lease has been renewed without interruption; 0 if it is not valid.
   */
  readonly leaseHeld: number
  /** By how many ms this node's clock is ahead of the database's; negative if it is behind. */
  readonly clockAhead: number
}

export const DATABASE_METRICS: readonly Metric<DatabaseSource>[] = [
  {
    name: 'atelier_database_connections',
    type: 'gauge',
    help: 'Connections of this node to the database: running a statement (busy) or free (idle).',
    labels: ['state'],
    read: ({
      database: {
        connections: { open, idle },
      },
    }) => by('state', { busy: open - idle, idle }),
  },
  {
    name: 'atelier_database_waiting_statements',
    type: 'gauge',
    help: 'Statements waiting for a free connection.',
    read: ({ database }) => database.connections.waiting,
  },
  {
    name: 'atelier_database_statement_duration_seconds',
    type: 'histogram',
    help: 'Duration of statements, including the wait for a connection.',
    read: ({ database }) => database.took,
  },
  {
    name: 'atelier_database_failures_total',
    type: 'counter',
    help: 'Statements that failed because the database did not respond or its disk was full.',
    read: ({ database }) => database.failures,
  },
  {
    name: 'atelier_database_refuses_writes',
    type: 'gauge',
    help: '1 while the database refuses the writes of this node for this reason, read-only or disk-full; otherwise 0.',
    labels: ['reason'],
    read: ({ writeRefusal }) =>
      WRITE_REFUSALS.map((reason) => [{ reason }, Number(reason === writeRefusal)]),
  },
  {
    name: 'atelier_database_lease_held_seconds',
    type: 'gauge',
    help: 'Time for which this node has renewed its lease without interruption. 0 while it cannot renew the lease, for example during a database outage.',
    read: ({ leaseHeld }) => leaseHeld / 1000,
  },
  {
    name: 'atelier_clock_ahead_seconds',
    type: 'gauge',
    help: "Time by which this node's clock is ahead of the database's clock; negative if it is behind. Above 30 s, the node cannot start again.",
    read: ({ clockAhead }) => clockAhead / 1000,
  },
  {
    name: 'atelier_hints_listening',
    type: 'gauge',
    help: '1 while this node is connected to receive hints from the database, otherwise 0.',
    read: ({ hints }) => (hints.listening ? 1 : 0),
  },
  {
    name: 'atelier_hints_silence_seconds',
    type: 'gauge',
    help: 'Time since this node last received a hint from the database. If no hint was sent for 10 s, a node sends an echo, so more than a minute means that hints do not arrive.',
    read: ({ hints }) => hints.record.silence / 1000,
  },
  {
    name: 'atelier_hints_heard_total',
    type: 'counter',
    help: 'Hints received from the database, including echoes.',
    read: ({ hints }) => hints.record.heard,
  },
  {
    name: 'atelier_hints_losses_total',
    type: 'counter',
    help: 'Number of times that the connection for hints was lost.',
    read: ({ hints }) => hints.record.losses,
  },
  {
    name: 'atelier_hints_resyncs_total',
    type: 'counter',
    help: 'Number of times that everything was read again because hints may have been missed, including once at the start.',
    read: ({ hints }) => hints.record.resyncs,
  },
]
