import { keptDetails } from '../../../audit/audit-entry.ts'
import type { Origin } from '../../../audit/audit-event.ts'

/**
 * Returns a column for a `returning` clause that passes the `originValue` in this parameter to the audit triggers.
 * They run at the end of the statement, and the setting ends with its transaction.
 */
export function originSetting(parameter: number): string {
  return `set_config('atelier.origin', $${parameter}, true) as origin`
}

/** Returns the value of the parameter of `originSetting`. */
export function originValue(origin: Origin | undefined): string {
  return origin === undefined ? '' : JSON.stringify(keptDetails({ ...origin, access: undefined }))
}
