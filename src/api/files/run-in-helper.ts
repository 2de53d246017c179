import type { Script } from '../../files/protocol.ts'
import type { RunAs } from '../../environments/versions.ts'
import { collectPrinted, type ScriptKind } from '../../sessions/run-as.ts'
import { type FileServers, filesUnavailable } from './file-servers.ts'

/** Runs scripts in the file server of the user's helper, so that they start no jobs. Otherwise it works like `runAsBy`. */
export function runInHelper(fileServers: Pick<FileServers, 'open'>, kind: ScriptKind): RunAs {
  return async (user, script, environment = {}) => {
    const ask: Script = { script, environment }
    // The time limit begins when the helper answers, so a full cluster never looks like a slow home.
    const { body } = await fileServers.open(user, { operation: 'run', ask, need: kind.need })
    try {
      return await collectPrinted(kind, (over) => {
        over.addEventListener('abort', () => body.destroy(filesUnavailable(over.reason)))
        return body.setEncoding('utf8') as AsyncIterable<string>
      })
    } catch (error) {
      throw filesUnavailable(error)
    } finally {
      body.on('error', () => undefined).destroy()
    }
  }
}
