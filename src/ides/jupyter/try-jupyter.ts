import { z } from 'zod'
import type { InstallBuild } from '../install/build.ts'
import { programIn } from '../install/installed.ts'
import { type TrialSession, trySession } from '../install/trial.ts'
import { Jupyter } from './jupyter.ts'

const FIRST_PAGES = [
  ['jupyterlab', '/lab'],
  ['jupyter-notebook', '/tree'],
] as const

const kernelSchema = z.object({ id: z.string() })
const messageSchema = z.object({ msg_type: z.string(), content: z.unknown() })

/** Starts both Jupyters of a build, loads their page and settings, and runs a cell. Throws if one does not work. */
export async function tryJupyter(build: InstallBuild): Promise<void> {
  for (const [name, page] of FIRST_PAGES) {
    const find = async () => ({ ...programIn(build.directory, name), version: null })
    const ide = new Jupyter({ name, find, keepsOutput: true })
    const context = { jupyterBuild: build.directory }
    await trySession(build, { name, ide, context }, async (session) => {
      for (const path of [page, '/lab/api/settings', '/api/contents']) await session.ask(path)
      // Both programs have the same server and kernels.
      if (name === 'jupyterlab') await runCell(session)
    })
  }
}

async function runCell(session: TrialSession): Promise<void> {
  const { id } = kernelSchema.parse(JSON.parse(await session.ask('/api/kernels', {})))
  const socket = session.connect(`/api/kernels/${id}/channels`)
  const request = {
    channel: 'shell',
    header: { msg_id: 'trial', msg_type: 'execute_request', session: id, version: '5.3' },
    parent_header: {},
    metadata: {},
    content: { code: '6 * 7', silent: false },
  }
  let outcome: string | undefined
  socket.addEventListener('open', () => socket.send(JSON.stringify(request)))
  socket.addEventListener('close', () => (outcome ??= 'a closed connection'))
  socket.addEventListener('message', ({ data }) => {
    const { msg_type: type, content } = messageSchema.parse(JSON.parse(String(data)))
    if (type === 'execute_result' || type === 'error') outcome ??= JSON.stringify(content)
  })
  try {
    await session.until(() => outcome !== undefined)
  } finally {
    socket.close()
  }
  if (!outcome?.includes('"42"')) throw new Error(`The cell "6 * 7" gave ${outcome}.`)
}
