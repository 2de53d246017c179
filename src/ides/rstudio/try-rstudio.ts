import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { z } from 'zod'
import type { OwnProgram } from '../ide.ts'
import type { InstallBuild } from '../install/build.ts'
import { type TrialSession, trySession } from '../install/trial.ts'
import { makeSharedFolder, readerOf, requireProtections } from '../protections.ts'
import { TRUST_PATH } from './front/page.ts'
import { rstudioProtections } from './rstudio-protections.ts'
import { RStudio } from './rstudio.ts'

const THIS_PROGRAM = {
  node: execPath,
  script: fileURLToPath(new URL('../../main.js', import.meta.url)),
}

/** R only requires that the header and the cookie agree. */
const CSRF = { 'x-rs-csrf-token': 'trial', cookie: 'rs-csrf-token=trial' }

const initSchema = z.object({ result: z.object({ clientId: z.string() }) })

/** Starts the RStudio of a build, runs a line in its console, and checks its protections. Throws if that does not work. */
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
      const { clientId, response } = await startR(session)
      const code = 'cat(Sys.getpid(), file = "~/pid"); file.create(paste0("~/", 6 * 7))'
      await call(session, 'console_input', [code, '', 0], clientId)
      await session.until(() => existsSync(join(session.home, '42')))
      requireProtections({
        ...(await rstudioProtections(readerOf(session))),
        'terminals without open ports': /"terminal_websockets":\s*false/.test(response),
        'trust in shared projects': await asksForTrust(session, clientId),
      })
    },
  )
}

function call(session: TrialSession, method: string, params: unknown[], clientId?: string) {
  return session.ask(`/rpc/${method}`, { method, params, clientId }, CSRF)
}

async function startR(session: TrialSession): Promise<{ clientId: string; response: string }> {
  const response = await call(session, 'client_init', [])
  const started = initSchema.safeParse(JSON.parse(response))
  if (!started.success) throw new Error(`R did not start: ${response}`)
  return { clientId: started.data.result.clientId, response }
}

/** Switches to a project in a shared folder. Returns whether its code waits for the user's trust. */
async function asksForTrust(session: TrialSession, clientId: string): Promise<boolean> {
  const shared = await makeSharedFolder(session)
  const project = join(shared, 'trial.Rproj')
  await writeFile(project, 'Version: 1.0\n')
  await writeFile(join(shared, '.Rprofile'), 'file.create("~/has-run")\n')
  const pid = await readFile(join(session.home, 'pid'), 'utf8')
  await call(session, 'quit_session', [false, project, null, ''], clientId)
  await session.until(() => !existsSync(`/proc/${pid}`))
  await startR(session)
  return (await session.ask(TRUST_PATH)) !== '' && !existsSync(join(session.home, 'has-run'))
}
