import type { Log } from '../log.ts'
import type { RunAs } from '../ides/environments/versions.ts'
import type { Ide } from '../ides/ide.ts'
import type { IdeName } from '../config/ide-names.ts'
import type { Session } from './session.ts'

/**
 * Returns the function that deletes what a removed session has left in its owner's home directory. It only logs a failure,
 * because users must be able to remove sessions while the Launcher or their home is unavailable.
 */
export function stateRemover(deps: {
  readonly ideOf: (name: IdeName) => Pick<Ide, 'removalScript'>
  readonly runAs: RunAs
  readonly log: Log
}): (session: Session) => Promise<void> {
  return async ({ id, ide, user }) => {
    const script = deps.ideOf(ide).removalScript?.(id)
    if (script === undefined) return
    await deps.runAs(user, script).catch((error: unknown) => {
      deps.log.warn(
        { err: error, session: id, user },
        'cannot delete the state of a removed session',
      )
    })
  }
}
