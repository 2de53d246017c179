import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { z } from 'zod'
import type { OwnProgram } from '../ide.ts'
import type { InstallBuild } from '../install/build.ts'
import { trySession } from '../install/trial.ts'
import { RStudio } from './rstudio.ts'

const THIS_PROGRAM = {
  node: execPath,
  script: fileURLToPath(new URL('../../main.js', import.meta.url)),
}

/** R only requires that the header and the cookie agree. */
const CSRF = { 'x-rs-csrf-token': 'trial', cookie: 'rs-csrf-token=trial' }

const initSchema = z.object({ result: z.object({ clientId: z.string() }) })

/** Starts the RStudio of a build, loads its page, and runs a line in its console. Throws if that does not work. */
export async function tryRStudio(
  build: InstallBuild,
  program: OwnProgram = THIS_PROGRAM,
): Promise<void> {
  const find = async () => ({ kind: 'session', build: build.directory, version: 'new' }) as const
  await trySession(
    build,
    { name: 'rstudio', ide: new RStudio({ find }), context: { program } },
    async (session) => {
      await session.ask('/')
      const response = await session.ask(
        '/rpc/client_init',
        { method: 'client_init', params: [] },
        CSRF,
      )
      const started = initSchema.safeParse(JSON.parse(response))
      if (!started.success) throw new Error(`R did not start: ${response}`)
      const { clientId } = started.data.result
      const params = ['file.create(paste0("~/", 6 * 7))', '', 0]
      await session.ask('/rpc/console_input', { method: 'console_input', params, clientId }, CSRF)
      await session.until(() => existsSync(join(session.home, '42')))
    },
  )
}
