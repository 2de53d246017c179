import type { Variables } from '../../jobs/job-variables.ts'
import type { Task } from '../../system/task.ts'
import type { SecretBox } from './secret-box.ts'
import type { SecretStore } from './secret.ts'

/** How often the task looks for rows in clear text, which an older node may have written meanwhile. */
const SWEEP_MS = 3_600_000

/** Converts a job or request between its form in memory and its form in the database. */
export interface VariableCodec {
  stored<T extends { readonly environment: Variables }>(request: T): T
  opened<T extends { readonly environment: Variables }>(request: T): T
}

interface StoredVariablesParts {
  readonly box: SecretBox
  readonly store: Pick<SecretStore, 'olderNodes'>
  /** Replaces the variables of the jobs and schedules that have some in clear text. */
  readonly rewrite: (
    change: (variables: Variables) => Variables,
    signal: AbortSignal,
  ) => Promise<void>
}

/** Encrypts the variables of jobs and schedules, also in existing rows, once all nodes can decrypt them. */
export class StoredVariables implements VariableCodec, Task {
  readonly name = 'encrypt-variables'
  readonly period = 30_000
  readonly #parts: StoredVariablesParts
  #encrypts = false
  #sweptAt = -Infinity

  constructor(parts: StoredVariablesParts) {
    this.#parts = parts
  }

  stored<T extends { readonly environment: Variables }>(request: T): T {
    return this.#encrypts
      ? { ...request, environment: this.#parts.box.sealVariables(request.environment) }
      : request
  }

  opened<T extends { readonly environment: Variables }>(request: T): T {
    return { ...request, environment: this.#parts.box.openVariables(request.environment) }
  }

  async activate(signal: AbortSignal): Promise<void> {
    const { box, store, rewrite } = this.#parts
    this.#encrypts = (await store.olderNodes()).length === 0
    if (!this.#encrypts) this.#sweptAt = -Infinity
    else if (performance.now() - this.#sweptAt >= SWEEP_MS) {
      await rewrite((variables) => box.sealVariables(variables), signal)
      this.#sweptAt = performance.now()
    }
  }
}
