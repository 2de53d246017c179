import type { Variables } from '../../jobs/requests/job-variables.ts'
import type { Task } from '../../system/task.ts'
import type { SecretBox } from './secret-box.ts'

/** How often the task looks for rows in clear text, which a node of release 0.4.0 may have written meanwhile. */
const SWEEP_MS = 3_600_000

/** Converts a job or request between its form in memory and its form in the database. */
export interface VariableCodec {
  stored<T extends { readonly environment: Variables }>(request: T): T
  opened<T extends { readonly environment: Variables }>(request: T): T
}

interface StoredVariablesDeps {
  readonly box: SecretBox
  /** Replaces the variables of the jobs and schedules that have some in clear text. */
  readonly rewrite: (
    change: (variables: Variables) => Variables,
    signal: AbortSignal,
  ) => Promise<void>
}

/** Encrypts the variables of jobs and schedules, also in existing rows. */
export class StoredVariables implements VariableCodec, Task {
  readonly name = 'encrypt-variables'
  /** Shorter than SWEEP_MS, so that a failed sweep is retried soon. */
  readonly period = 30_000
  readonly #deps: StoredVariablesDeps
  #sweptAt = -Infinity

  constructor(deps: StoredVariablesDeps) {
    this.#deps = deps
  }

  stored<T extends { readonly environment: Variables }>(request: T): T {
    return { ...request, environment: this.#deps.box.sealVariables(request.environment) }
  }

  opened<T extends { readonly environment: Variables }>(request: T): T {
    return { ...request, environment: this.#deps.box.openVariables(request.environment) }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { box, rewrite } = this.#deps
    if (performance.now() - this.#sweptAt < SWEEP_MS) return
    await rewrite((variables) => box.sealVariables(variables), signal)
    this.#sweptAt = performance.now()
  }
}
