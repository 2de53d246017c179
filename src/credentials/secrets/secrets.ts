import type { Origin } from '../../audit/audit-event.ts'
import { AtelierError } from '../../errors.ts'
import type { Variables } from '../../jobs/requests/job-variables.ts'
import type { SecretBox } from './secret-box.ts'
import { secretProblem, secretsOfRun } from './secret-rules.ts'
import type { SecretForm, SecretOwner, SecretStore, StoredSecret } from './secret.ts'

/** keep-fresh.sh finds the content of a file in base64 in the variable with this prefix. */
const FILE_PREFIX = 'ATELIER_SECRET_FILE_'

interface SecretsDeps {
  readonly store: SecretStore
  readonly box: SecretBox
  /** Returns the groups of an account, with those of `named` that it is in. Throws NAME_SERVICE_UNAVAILABLE. */
  readonly groupsOf: (
    user: string,
    named: readonly string[],
  ) => Promise<readonly string[] | undefined>
}

/** Keeps the secrets of users and groups. Only `ofRun` returns values. Every method throws DATABASE_UNAVAILABLE. */
export class Secrets {
  readonly #deps: SecretsDeps

  constructor(deps: SecretsDeps) {
    this.#deps = deps
  }

  /** Lists the secrets of a user and of the user's groups, or with null those of all groups. */
  async list(user: string | null) {
    const all = await (user === null ? this.#deps.store.list(null) : this.#available(user))
    return all.map(({ name, group, isFile, isAutomatic, changedAt, sealed }) => {
      return {
        name,
        group,
        isFile,
        isAutomatic,
        changedAt,
        isLost: this.#deps.box.open(sealed) === undefined,
      }
    })
  }

  /** Adds or replaces a secret. Throws BAD_REQUEST. */
  async set(owner: SecretOwner, form: SecretForm, value: Buffer, origin?: Origin): Promise<void> {
    const { store, box } = this.#deps
    const others = (await store.list(owner.user)).filter(
      ({ group, name }) => group === owner.group && name !== form.name,
    )
    const problem = secretProblem(
      form,
      value,
      others.map(({ sealed }) => box.open(sealed)?.length ?? 0),
    )
    if (problem !== undefined) throw new AtelierError('BAD_REQUEST', problem)
    await store.put(owner, form, box.seal(value), origin)
  }

  /** Deletes a secret. Throws NOT_FOUND. */
  async remove(owner: SecretOwner, name: string): Promise<void> {
    if (await this.#deps.store.remove(owner, name)) return
    throw new AtelierError(
      'NOT_FOUND',
      `${owner.group === null ? 'You have' : 'This group has'} no secret of this name.`,
    )
  }

  /**
   * Returns the variables that carry the secrets of a new run, and the names of its files. Throws BAD_REQUEST if one is missing.
   * Unlike credentials, secrets travel with the submission, so that a run needs neither curl nor a way back to a node.
   */
  async ofRun(
    user: string,
    own: Variables,
    onlyNamed = false,
  ): Promise<{ variables: Variables; files: readonly string[] }> {
    const available = await this.#available(user)
    const secrets = secretsOfRun(
      onlyNamed ? available.map((each) => ({ ...each, isAutomatic: false })) : available,
      own,
    )
    const entries = secrets.map(({ name, group, sealed, isFile }) => {
      const value = this.#deps.box.open(sealed)
      if (value !== undefined)
        return isFile ? [FILE_PREFIX + name, value.toString('base64')] : [name, value.toString()]
      const cure =
        group === null
          ? 'Set it again or delete it on the page Settings.'
          : `An administrator must set it again for ${group}.`
      throw new AtelierError(
        'BAD_REQUEST',
        `The secret ${name} was lost with an earlier cluster key. ${cure}`,
      )
    })
    return {
      variables: Object.fromEntries(entries),
      files: secrets.flatMap(({ name, isFile }) => (isFile ? name : [])),
    }
  }

  async #available(user: string): Promise<readonly StoredSecret[]> {
    const all = await this.#deps.store.list(user)
    const named = [...new Set(all.flatMap(({ group }) => group ?? []))]
    const groups = named.length === 0 ? [] : await this.#deps.groupsOf(user, named)
    return all.filter(({ group }) => group === null || groups?.includes(group))
  }
}
