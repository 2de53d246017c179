import type { Variables } from '../../jobs/requests/job-variables.ts'
import type { Task } from '../../system/task.ts'
import type { SecretBox } from './secret-box.ts'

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

/** Encrypts the variables of jobs and schedules, and once after each start those that are stored in clear text. */
export class StoredVariables implements VariableCodec, Task {
  readonly name = 'encrypt-variables'
  /** Only a failed sweep is repeated. */
  readonly period = 30_000
  readonly #deps: StoredVariablesDeps
  #isSwept = false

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
    if (this.#isSwept) return
    await rewrite((variables) => box.sealVariables(variables), signal)
    this.#isSwept = true
  }
}
