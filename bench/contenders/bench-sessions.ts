import { AtelierError } from '../../src/errors.ts'
import type { Apps } from '../../src/gateway/proxy/target.ts'
import type { Location, Session } from '../../src/sessions/session.ts'

/** The sessions of a benchmark have no web apps. */
export const NO_APPS: Apps = {
  find: async () => [],
  connect: () => Promise.reject(new AtelierError('PORT_NOT_SERVED')),
}

/** The locations of sessions by their ids. */
export type Locations = Readonly<Record<string, Location>>

/**
 * Creates active JupyterLab sessions of this node: one for each location, and `others` more that get no requests and have
 * realistic IDs.
 */
export function sessionsFor(
  owner: { readonly user: string; readonly node: string },
  locations: Locations,
  others: number,
): readonly Session[] {
  const asked = Object.entries(locations).map(([id, location]) => session(owner, id, location))
  const unasked = Array.from({ length: others }, (_none, index) => {
    const id = index.toString(36).padStart(12, 'x')
    return session(owner, id, { kind: 'socket', path: `/nonexistent/${id}` })
  })
  return [...unasked, ...asked]
}

function session(
  { user, node }: { readonly user: string; readonly node: string },
  id: string,
  location: Location,
): Session {
  const now = new Date()
  return {
    id,
    user,
    node,
    name: null,
    // JupyterLab keeps the URL prefix, like the other contenders.
    ide: 'jupyterlab',
    python: null,
    r: null,
    profile: null,
    cluster: null,
    options: null,
    folder: null,
    limits: null,
    desired: 'running',
    state: 'Active',
    reason: null,
    logTail: null,
    epoch: 1,
    version: 1,
    jobId: `job-${id}`,
    location,
    createdAt: now,
    startedAt: now,
    stateAt: now,
    lastUsedAt: now,
    lastBusyAt: null,
    keepUntil: null,
    reasonCode: null,
    stopReason: null,
    stopCode: null,
  }
}

export const NO_SSH = { admit: () => Promise.reject(new Error('no SSH here')) }
