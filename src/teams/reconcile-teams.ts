import type { Audit } from '../audit/audit-event.ts'
import { asAtelierError } from '../errors.ts'
import type { TeamReport } from '../launcher/service/team-folders.ts'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { orderOf, stateOf, type Team, type TeamRole, wishOf } from './team.ts'
import type { TeamParts } from './teams.ts'

const UNFINISHED: TeamReport = { isDone: false, checked: 0, left: 0, examples: [], problem: null }

type ReconcileParts = TeamParts & { readonly audit: Audit; readonly log: Log }

/** Suspends members whose accounts are gone, and makes each folder match its team. Any node can continue an order. */
export class ReconcileTeams implements Task {
  readonly name = 'reconcile-teams'
  readonly period = 30_000
  readonly #parts: ReconcileParts

  constructor(parts: ReconcileParts) {
    this.#parts = parts
  }

  async activate(signal: AbortSignal, names?: ReadonlySet<string>): Promise<void> {
    const { store, live, log } = this.#parts
    if (live.config.teams.directory === undefined) return
    if (names === undefined) await this.#checkMembers(await store.list())
    for (const team of await store.list()) {
      const isDue = stateOf(team) !== 'ready' && (names?.has(team.name) ?? true)
      if (!isDue || !(await store.claim(team.name))) continue
      // In the background, because a large folder takes minutes.
      this.#apply(team.name, signal).catch((error: unknown) => {
        if (!signal.aborted)
          log.warn({ err: error, team: team.name }, 'cannot change a team folder')
      })
    }
  }

  async #checkMembers(teams: readonly Team[]): Promise<void> {
    const { store, identify, audit } = this.#parts
    const names = new Set(teams.flatMap(({ members }) => members.map(({ name }) => name)))
    const ids = new Map<string, number | undefined>()
    for (const name of names) {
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
    const { store, order, reconcile } = this.#parts
    const [team] = await store.list(name)
    if (team === undefined) return
    const hasChanged = async () => (await store.list(name)).some((t) => wishOf(t) !== wishOf(team))
    let last = UNFINISHED
    try {
      await store.note(team, last)
      for await (last of order(orderOf(team), signal)) {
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
