import type { Test } from 'tap'
import { PostgresJobStore } from '../../src/database/stores/jobs/job-store.ts'
import { PostgresNodeStore } from '../../src/database/stores/nodes/node-store.ts'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { RunningJobs } from '../../src/jobs/running-jobs.ts'
import { KnownNodes } from '../../src/nodes/known-nodes.ts'
import { Maintenance } from '../../src/nodes/maintenance/maintenance.ts'
import { ResumeSessions } from '../../src/nodes/maintenance/resume-sessions.ts'
import { StopAtDeadline } from '../../src/nodes/maintenance/stop-at-deadline.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { sessionsOn } from '../fixtures/sessions/sessions-on.ts'
import { silent } from '../fixtures/silent-log.ts'
import { placementHealth } from '../../src/nodes/health/node-health.ts'
import { hasRoomToMove } from '../../src/nodes/maintenance/room-to-move.ts'
import { DeadServers } from '../../src/nodes/recovery/dead-servers.ts'
import type { GpuRequest } from '../../src/placement/gpu-pool.ts'

const HOUR = 3_600_000
export const REQUEST = { ide: 'rstudio', name: null, python: null, r: null, profile: null } as const
export const inHours = (hours: number) => new Date(Date.now() + hours * HOUR)

/** Returns the first node's view of a cluster with these nodes. Gossip never learns of a drain. */
export async function clusterOf(t: Test, ...names: string[]) {
  const database = await sharedDatabase(t)
  const nodeStore = new PostgresNodeStore({ database })
  const store = new PostgresSessionStore({ database })
  const jobs = new PostgresJobStore({ database })
  const register = (name: string, bootedAt?: number, more: object = {}) => {
    const node = { name, installation: name, bootId: 'b', url: '', gossipAddress: null }
    return nodeStore.register({ ...node, version: '1', lease: HOUR, bootedAt, ...more })
  }
  for (const name of names) await register(name)
  const nodes = new KnownNodes({ store: nodeStore })
  await nodes.readAll()
  const members = names.map((name) => memberOf(name))
  const gpuRooms = new Map<string, { total: number; unused: number; free: number }>()
  const room = {
    nodeLimit: undefined as number | undefined,
    gpus: { requiredGpus: ({ options }: GpuRequest) => options?.gpus ?? 0, rooms: () => gpuRooms },
  }
  const maintenance: Maintenance = new Maintenance({
    nodes,
    membership: { members: () => members, local: memberOf(names[0] ?? '') },
    hasRoom: (session, open) =>
      hasRoomToMove(session, open, { ...room, sessions: () => sessionCache.all() }),
    externalClusters: { isShared: (cluster) => cluster === 'Slurm' },
  })
  const lastResorts = (mayWait: boolean) => maintenance.lastResorts(mayWait)
  const standing = (name: string) => placementHealth(nodes.get(name), nodes.now())
  const { sessions, sessionCache, placement } = sessionsOn(store, {
    members,
    lastResorts,
    health: standing,
  })
  const unfinished = new RunningJobs()
  const shared = { nodes, maintenance, sessionCache, log: silent }
  const stop = new StopAtDeadline({ ...shared, store, jobs, unfinished })
  const resume = new ResumeSessions({
    ...shared,
    sessions,
    store,
    gate: { isOpen: async () => true },
    accounts: { check: async (user) => ({ admitted: user !== 'locked', why: 'It is locked.' }) },
  })
  return {
    database,
    nodeStore,
    nodes,
    store,
    jobs,
    sessions,
    maintenance,
    register,
    sessionCache,
    placement,
    room,
    gpuRooms,
    deadServers: new DeadServers({
      nodeStore,
      sessionStore: store,
      jobStore: jobs,
      sessionCache,
      unfinished,
      externalClusters: { names: ['Slurm'], shared: ['Slurm'] },
    }),
    /** Lets a node be lost for an hour. */
    lose: async (name: string) => {
      await database.query(
        `update atelier.nodes set lease_until = now(), lost_at = now() - interval '1 hour' where name = $1`,
        [name],
      )
      sessionCache.apply(await store.lose(name))
      await nodes.readAll()
    },
    row: (id: string) => sessionCache.get(id),
    start: async (more: object = {}, user = 'ann') =>
      (await sessions.startSession(user, { ...REQUEST, ...more })).session,
    drain: async (name: string, deadline?: Date | null) => {
      await nodeStore.setDraining(
        name,
        true,
        deadline ? { deadline, reason: 'Kernel' } : { deadline },
      )
      await nodes.readAll()
    },
    undrain: async (name: string) => {
      // As a node of release 0.2.0 does it.
      await database.query('update atelier.nodes set draining = false where name = $1', [name])
      await nodes.readAll()
    },
    /** Does the work of the reconciler. */
    settle: async () => {
      await database.query(`update atelier.sessions set version = version + 1, reason = stop_reason,
        state = case state when 'Stopping' then 'Stopped' else 'Active' end where state in ('Stopping', 'Starting')`)
      sessionCache.apply(await store.all())
    },
    run: async () => {
      unfinished.apply(await jobs.unfinished())
      await stop.run()
      await resume.run(new AbortController().signal)
    },
  }
}
