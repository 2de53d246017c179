import { errorMessage } from '../../errors.ts'
import type { Check, Finding } from './check.ts'
import type { DoctorContext } from './doctor-context.ts'
import { CheckSkipped } from './check-skipped.ts'

export interface Examined extends Finding {
  readonly name: Check['name']
  readonly area: Check['area']
  readonly looksAt: string
  readonly milliseconds: number
}

/** Runs a check and returns its result. Rejects only if `signal` is aborted. */
export async function examine(
  check: Check,
  context: DoctorContext,
  signal: AbortSignal,
): Promise<Examined> {
  const begin = performance.now()
  const finding = await check.run(context).catch((error: unknown) => toFinding(error))
  signal.throwIfAborted()
  const { name, area, looksAt, dependsOn = [] } = check
  return {
    name,
    area,
    looksAt,
    dependsOn,
    ...finding,
    milliseconds: Math.round(performance.now() - begin),
  }
}

/** Returns the finding of a check that has thrown this error. */
export function toFinding(error: unknown): Finding {
  const says = errorMessage(error)
  return error instanceof CheckSkipped ? { result: 'skipped', says } : { result: 'failed', says }
}
