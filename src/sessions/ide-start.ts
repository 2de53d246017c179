import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import type { JobSpec } from '../launcher/service/job.ts'

const SCRIPT_VARIABLE = 'ATELIER_SESSION_SCRIPT'

/** The variable with the shell program that gives a session or job its credentials. It is no argument, because it has a key. */
export const SETUP_VARIABLE = 'ATELIER_CREDENTIAL_SETUP'

/** The time between two looks for a socket, in ms, and the number of looks before the caller decides anew. */
const [STEP_MS, LOOKS] = [10, 50]

/**
 * Moves the script of `sh -c SCRIPT` into the job's environment. As an argument, it would be in the job's record, in
 * each report about the job, and in process lists.
 */
export function withScriptInEnvironment(spec: JobSpec): JobSpec {
  const [option = '', script = ''] = spec.args
  return {
    ...spec,
    args: [option, `eval "unset ${SCRIPT_VARIABLE}; $${SCRIPT_VARIABLE}"`],
    environment: { ...spec.environment, [SCRIPT_VARIABLE]: script },
  }
}

/**
 * Waits about half a second for the socket of a starting IDE, and returns whether it exists. A look costs a hundredth of a
 * failed probe. The node cannot watch the folder, because it has no read access.
 */
export async function socketAppears(path: string, signal: AbortSignal): Promise<boolean> {
  for (let looks = 0; !existsSync(path); looks++) {
    if (looks === LOOKS || signal.aborted) return false
    await delay(STEP_MS)
  }
  return true
}
