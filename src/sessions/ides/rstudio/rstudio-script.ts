import { BASH_RC, ENTER, sessionEnvironment } from '../environments/environment-lines.ts'
import type { IdeContext, OwnProgram } from '../ide.ts'
import {
  folderLines,
  LOGIN_SHELL,
  moduleLines,
  ownProgramLines,
  programWords,
  shellQuote,
} from '../script-lines.ts'
import type { RSession } from './find-rstudio.ts'
import { type FrontSettings, STATES } from './front/protocol.ts'
import { SERVER_OPTIONS } from './front/server-options.ts'
import type { RServer } from './rstudio-server.ts'

/** Where the packages of RStudio Server install it. An image for sessions may have it instead of Atelier's RStudio. */
const STANDARD_SERVER = {
  file: '/usr/lib/rstudio-server/bin/rserver',
  rsession: '/usr/lib/rstudio-server/bin/rsession',
  lacks: [],
}

/** Returns the script that enters the environment of an RStudio session and becomes its front. */
export function rstudioScript(
  rstudio: RServer | RSession,
  context: IdeContext & { readonly program: OwnProgram },
): string {
  const { sessionId, prefix, home, program } = context
  const settings: FrontSettings = { sessionId, prefix, home, ...backendOf(rstudio) }
  const [node, main] = programWords(program)
  return [
    'set -eu',
    LOGIN_SHELL,
    // RStudio needs UTF-8, and jobs on Slurm may start without a locale.
    'export LANG="${LANG:-C.UTF-8}"',
    ...moduleLines(context.versions ?? {}),
    ...folderLines(context),
    ...sessionEnvironment(context, { kernel: false }),
    ENTER,
    BASH_RC,
    ...ownProgramLines(program),
    'cd -- "$home"',
    `main=${main}`,
    // The user's options for Node are for the programs in the session, and not for the front.
    'export ATELIER_NODE_OPTIONS="${NODE_OPTIONS:-}"',
    'unset NODE_OPTIONS',
    `exec ${node} "\${main%/*}/rstudio-front.js" ${shellQuote(JSON.stringify(settings))} "$folder"`,
    '',
  ].join('\n')
}

/** Returns the script that deletes the state of a session from the home directory. */
export function removalScript(sessionId: string): string {
  return `rm -rf -- "$HOME"/${shellQuote(`${STATES}/${sessionId}`)}`
}

function backendOf(rstudio: RServer | RSession): Pick<FrontSettings, 'server' | 'build'> {
  if (rstudio.kind === 'session') {
    const isInImage = rstudio.version === null
    // With the slash in a command line, an update keeps this build while the session runs.
    return { build: `${rstudio.build}/`, ...(isInImage && { server: STANDARD_SERVER }) }
  }
  const { file, rsession, options } = rstudio
  return { server: { file, rsession, lacks: SERVER_OPTIONS.filter((name) => !options.has(name)) } }
}
