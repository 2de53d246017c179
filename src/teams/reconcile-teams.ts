import { isDeepStrictEqual } from 'node:util'
import type { Audit } from '../audit/audit-event.ts'
import { asAtelierError } from '../errors.ts'
import { emptyReport } from '../launcher/service/team-folders.ts'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { toOrder, stateOf, type Team, type TeamRole, desiredStateKey } from './team.ts'
import type { TeamDeps } from './team-parts.ts'
import { orderNow } from './teams.ts'

interface ReconcileDeps extends TeamDeps {
  /** Returns the ids of the accounts and `@groups` that Atelier creates. */
  readonly assignedIds: () => Promise<ReadonlyMap<string, number>>
  readonly audit: Audit
  readonly log: Log
}

/** Suspends members whose accounts are gone, and makes each folder match its team. Any node can continue an order. */
export class ReconcileTeams implements Task {
  readonly name = 'reconcile-teams'
  readonly period = 30_000
  readonly #deps: ReconcileDeps

  constructor(deps: ReconcileDeps) {
    this.#deps = deps
  }

  async run(signal: AbortSignal, names?: ReadonlySet<string>): Promise<void> {
    const { store, live } = this.#deps
    if (live.config.teams.directory === undefined) return
    if (names === undefined) await this.#checkMembers(await store.list())
    for (const team of await store.list()) {
      const isDue = stateOf(team) !== 'ready' && (names?.has(team.name) ?? true)
      if (isDue) await this.#start(team.name, signal)
    }
    if (names === undefined) await this.#checkFolders(signal)
  }

  /** Applies a team in the background, because a large folder takes minutes. Returns false if a node is already at it. */
  async #start(name: string, signal: AbortSignal): Promise<boolean> {
    const { store, log } = this.#deps
    if (!(await store.claim(name))) return false
    this.#apply(name, signal).catch((error: unknown) => {
      if (!signal.aborted) log.warn({ err: error, team: name }, 'cannot change a team folder')
    })
    return true
  }

  /** Repairs the teams whose top folder has changed without Atelier, for example by a restore of old ACLs. */
  async #checkFolders(signal: AbortSignal): Promise<void> {
    const { store, audit, log } = this.#deps
    const ready = (await store.list()).filter((team) => stateOf(team) === 'ready')
    if (ready.length === 0) return
    const found = await orderNow(this.#deps, { operation: 'inspect', name: 'all' }).catch(
      (error: unknown) => void log.warn({ err: error }, 'cannot check the team folders'),
    )
    if (found === undefined) return
    for (const team of ready) {
      const { name } = team
      // A folder without a stored fingerprint is repaired once.
      const applied = team.report?.fingerprints[name]
      if (applied !== undefined && applied === found.fingerprints[name]) continue
      // An order that has begun meanwhile explains the difference.
      if (!isDeepStrictEqual(await store.list(name), [team])) continue
      if (!(await this.#start(name, signal)) || applied === undefined) continue
      log.warn({ team: name }, 'the permissions of a team folder were changed outside Atelier')
      const details = { team: name, reason: 'changed outside Atelier' }
      audit.record({ action: 'team.repaired', user: null, details })
    }
  }

  async #checkMembers(teams: readonly Team[]): Promise<void> {
    const { store, identify, assignedIds, audit } = this.#deps
    const names = new Set(teams.flatMap(({ members }) => members.map(({ name }) => name)))
    // A reinstalled node has not created these accounts yet, and would suspend them for all nodes.
    const ids = new Map<string, number | undefined>(await assignedIds())
    for (const name of names) {
      if (ids.has(name)) continue
      // An outage of the name service changes nothing.
      await identify(name).then(
        (found) => ids.set(name, found?.id),
        () => undefined,
      )
    }
    for (const team of teams) {
      for (const member of team.members.filter(({ name }) => ids.has(name))) {
        const isAbsent = ids.get(member.name) !== member.id
        if (isAbsent === member.isAbsent) continue
        if (!(await store.setAbsent(team.name, { ...member, isAbsent }))) continue
        const action = isAbsent ? 'team.member-suspended' : 'team.member-changed'
        audit.record({ action, ...aboutMember(team.name, member) })
      }
    }
  }

  /** Stops if the team changes, so that a removal does not wait for an earlier order. */
  async #apply(name: string, signal: AbortSignal): Promise<void> {
    const { store, order, reconcile } = this.#deps
    const [team] = await store.list(name)
    if (team === undefined) return
    const hasChanged = async () =>
      (await store.list(name)).some((t) => desiredStateKey(t) !== desiredStateKey(team))
    let last = emptyReport()
    try {
      await store.note(team, last)
      for await (last of order(toOrder(team), signal)) {
        if (last.isDone) break
        await store.note(team, last)
        if (await hasChanged()) break
      }
      if (!last.isDone) last = { ...last, problem: 'The change was interrupted.' }
    } catch (error) {
      last = { ...last, problem: asAtelierError(error).message }
    }
    await store.note(team, { ...last, isDone: true })
    if (await hasChanged()) reconcile(name)
  }
}

/** Returns the fields of an audit entry about a member. */
export function aboutMember(team: string, { name, role }: { name: string; role: TeamRole | null }) {
  const group = name.startsWith('@') ? name.slice(1) : undefined
  return { user: group === undefined ? name : null, details: { team, group, role } }
}
