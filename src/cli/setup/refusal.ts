import { CommandFailure } from '../failure.ts'

/** Returns the failure of a run that has changed nothing. */
export function refusal(...conflicts: readonly string[]): CommandFailure {
  const list = conflicts.map((conflict) => `\n- ${conflict}`).join('')
  return new CommandFailure('SETUP_REFUSED', `Setup has changed nothing, because of this:${list}`)
}
