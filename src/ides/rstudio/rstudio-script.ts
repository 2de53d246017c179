import { dirname, join } from 'node:path'
import type { IdeContext, IdeDeps, OwnProgram } from '../ide.ts'
import { sessionScript } from '../session-script.ts'
import type { RSession } from './find-rstudio.ts'
import type { FrontSettings } from './front/protocol.ts'
import { SERVER_OPTIONS } from './front/server-options.ts'
import type { RServer } from './rstudio-server.ts'
import { STANDARD_SERVER } from './server-installation.ts'

/** The RStudio Server that an image for sessions may have instead of Atelier's RStudio. */
const SERVER_IN_IMAGE = {
  file: STANDARD_SERVER,
  rsession: join(dirname(STANDARD_SERVER), 'rsession'),
  lacks: [],
}

/** Returns the script that enters the environment of an RStudio session and becomes its front. */
export function rstudioScript(
  rstudio: RServer | RSession,
  context: IdeContext & Pick<IdeDeps, 'historyMib'> & { readonly program: OwnProgram },
): string {
  const { sessionId, prefix, home, historyMib } = context
  const settings: FrontSettings = { sessionId, prefix, home, historyMib, ...backendOf(rstudio) }
  return sessionScript('ides/rstudio/rstudio.sh', context, {
    GIVEN_SETTINGS: JSON.stringify(settings),
  })
}

function backendOf(
  rstudio: RServer | RSession,
): Pick<FrontSettings, 'server' | 'build' | 'buildForImages'> {
  if (rstudio.kind === 'session') {
    const isInImage = rstudio.version === null
    // With the slash in a command line, an update keeps this build while the session runs.
    return { build: `${rstudio.build}/`, ...(isInImage && { server: SERVER_IN_IMAGE }) }
  }
  const { file, rsession, options, buildForImages } = rstudio
  return {
    server: { file, rsession, lacks: SERVER_OPTIONS.filter((name) => !options.has(name)) },
    ...(buildForImages !== undefined && { buildForImages: `${buildForImages}/` }),
  }
}
