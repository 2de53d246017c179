import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { type IdRange, isInRange } from '../../../system/accounts/id-range.ts'
import { AtelierError, errorMessage } from '../../../errors.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import {
  commandsFor,
  isApplied,
  isMember,
  keysToBeFree,
  memberCommands,
} from './account-commands.ts'
import type { AccountTools } from './account-tools.ts'
import type {
  AccountOrder,
  Assignment,
  LocalAssignment,
  NewName,
  ServerAccounts,
} from './assignment.ts'
import type { Ledger } from './ledger.ts'

interface LocalAccountsDeps {
  /** From the Launcher's own configuration, so that no node can make it change other accounts or groups. */
  readonly range: IdRange
  readonly homes: string
  readonly ledger: Pick<Ledger, 'get' | 'all' | 'put'>
  readonly tools: AccountTools
}

/** Creates and removes the accounts and groups that the nodes have assigned, with the system's own tools. */
export class LocalAccounts implements ServerAccounts {
  readonly #deps: LocalAccountsDeps
  readonly #oneAtATime = new Semaphore({ atOnce: 1 })
  readonly #problems = new Map<number, string>()

  constructor(deps: LocalAccountsDeps) {
    this.#deps = deps
  }

  async list(): Promise<readonly LocalAssignment[]> {
    const files = await this.#deps.tools.read()
    const groups = this.#groups()
    return this.#deps.ledger.all().map((assignment) => {
      const { id, name, isGroup } = assignment
      const own =
        isGroup || name === null ? [] : groups.filter((each) => isMember(name, each, files))
      return {
        assignment,
        isApplied: isApplied(assignment, files),
        groups: own.map((each) => each.id),
        problem: this.#problems.get(id) ?? null,
      }
    })
  }

  async propose({ name, isGroup }: NewName): Promise<Assignment> {
    const { ledger, tools, homes } = this.#deps
    const known = ledger.all().find((each) => each.name === name && each.isGroup === isGroup)
    if (known !== undefined) return known
    await this.#requireFree(isGroup ? 'group' : 'passwd', name)
    const owners = await tools.homeOwners()
    const home = isGroup ? null : join(homes, name)
    if (home !== null && owners.has(name)) {
      throw conflict(`${home} exists, and may have the files of an earlier user. Move it away.`)
    }
    return { id: await this.#freeId(new Set(owners.values())), isGroup, name, home, owner: null }
  }

  async apply({ assignment, groups, createsHome }: AccountOrder): Promise<void> {
    const { tools, homes } = this.#deps
    const { id, name, isGroup, home } = assignment
    await this.#oneAtATime.take(async () => {
      await this.#applyOne(assignment)
      if (isGroup || name === null) return
      // The conflict of a group does not stop its members. `list` reports it.
      for (const group of groups) await this.#applyOne(group).catch(() => undefined)
      const commands = memberCommands(name, groups, this.#groups(), await tools.read())
      for (const command of commands) await tools.run(command)
    })
    // Outside the queue, because the file server may be away.
    if (createsHome && name !== null && home === join(homes, name)) await tools.createHome(name, id)
  }

  async #applyOne(assignment: Assignment): Promise<void> {
    const { tools } = this.#deps
    try {
      // Before the ledger forgets the name, which proves that the group is Atelier's.
      if (isRetired(assignment)) await this.#removeGroup(assignment.id)
      this.#record(assignment)
      const files = await tools.read()
      if (!isApplied(assignment, files)) {
        for (const key of keysToBeFree(assignment, files)) await this.#requireFree(...key)
        for (const command of commandsFor(assignment, files)) await tools.run(command)
      }
      this.#problems.delete(assignment.id)
    } catch (error) {
      this.#problems.set(assignment.id, errorMessage(error))
      throw error
    }
  }

  /** Removes the group that Atelier has created with this id, if there is one. */
  async #removeGroup(id: number): Promise<void> {
    const { ledger, tools } = this.#deps
    const group = ledger.get(id)
    if (group?.isGroup === true && isApplied(group, await tools.read()))
      await tools.run(['groupdel', '--', `${group.name}`])
  }

  #record(assignment: Assignment): void {
    const { ledger, range } = this.#deps
    const { id, name, isGroup } = assignment
    const known = ledger.get(id)
    if (known === undefined && !isInRange(id, range)) {
      throw conflict(`The id ${id} is outside accounts.uids of this server's Launcher.`)
    }
    const isOther = known !== undefined && (known.isGroup !== isGroup || known.name !== name)
    if (isOther && !isRetired(assignment)) {
      throw conflict(`This server knows the id ${id} from another or a removed account or group.`)
    }
    ledger.put(assignment)
  }

  /** Begins at a random id, so that simultaneous sign-ins on several nodes rarely propose the same one. */
  async #freeId(withHomes: ReadonlySet<number>): Promise<number> {
    const { range, ledger, tools } = this.#deps
    const size = range.last - range.first + 1
    const start = randomInt(size)
    for (let step = 0; step < size; step += 1) {
      const id = range.first + ((start + step) % size)
      if (withHomes.has(id) || ledger.get(id) !== undefined) continue
      const isUsed =
        (await tools.isKnown('passwd', `${id}`)) || (await tools.isKnown('group', `${id}`))
      if (!isUsed) return id
    }
    throw conflict('All ids of accounts.uids are used. Widen that range on all nodes.')
  }

  async #requireFree(database: 'passwd' | 'group', key: string): Promise<void> {
    if (!(await this.#deps.tools.isKnown(database, key))) return
    const what = database === 'group' ? 'group' : 'account'
    throw conflict(
      `This server has another ${what} with the ${/^\d+$/.test(key) ? 'id' : 'name'} ${key}.`,
    )
  }

  #groups(): readonly Assignment[] {
    return this.#deps.ledger.all().filter(({ isGroup }) => isGroup)
  }
}

/** The row of a retired id does not say whether the id was a group's. */
function isRetired({ name, isGroup }: Assignment): boolean {
  return name === null && !isGroup
}

function conflict(message: string): AtelierError {
  return new AtelierError('ACCOUNT_REFUSED', message)
}
