import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, stat, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import type { InstallBuild } from '../install/build.ts'
import { programIn } from '../install/installed.ts'
import { type TrialSession, trySession } from '../install/trial.ts'
import { makeSharedFolder, readerOf, requireProtections } from '../protections.ts'
import { jupyterProtections } from './jupyter-protections.ts'
import { Jupyter } from './jupyter.ts'

const FIRST_PAGES = [
  ['jupyterlab', '/lab'],
  ['jupyter-notebook', '/tree'],
] as const

const CODE = '6 * 7'
/** What keeper.py logs if it makes way for an extension of the site, such as real-time collaboration. */
const MANAGED_BY_EXTENSION = 'an extension manages notebooks or kernels'

const fileSchema = z.object({ hash: z.string() })
const kernelSchema = z.object({ id: z.string() })
const messageSchema = z.object({ msg_type: z.string(), content: z.unknown() })

/** Starts both Jupyters of a build, loads their pages, runs a cell and checks their protections. Throws if one does not work. */
export async function tryJupyter(build: InstallBuild): Promise<void> {
  for (const [name, page] of FIRST_PAGES) {
    const find = async () => ({ ...programIn(build.directory, name), version: null })
    const ide = new Jupyter({ name, find, keepsOutput: true })
    const context = { jupyterBuild: build.directory }
    let isManagedByExtension = false
    const onLine = (line: string) =>
      void (isManagedByExtension ||= line.includes(MANAGED_BY_EXTENSION))
    const run: InstallBuild['run'] = (words, options) => build.run(words, { ...options, onLine })
    await trySession({ ...build, run }, { name, ide, context }, async (session) => {
      const html = await session.ask(page)
      for (const path of ['/lab/api/settings', '/api/contents']) await session.ask(path)
      requireProtections(await jupyterProtections(readerOf(session), html))
      // Both programs have the same server and kernels.
      if (name !== 'jupyterlab') return
      const { id } = kernelSchema.parse(JSON.parse(await session.ask('/api/kernels', {})))
      await runCell(session, id)
      if (isManagedByExtension) return
      requireProtections({
        'shared folders': await sharesFiles(session),
        'kept output': await keepsOutput(session, id),
      })
    })
  }
}

/** Returns whether a copy in a shared folder loses its private mode, and its checkpoint stays out of that folder. */
async function sharesFiles(session: TrialSession): Promise<boolean> {
  const shared = await makeSharedFolder(session)
  await symlink(shared, join(session.home, 'shared'))
  await mkdir(join(session.home, 'data'))
  await writeFile(join(session.home, 'data/a.txt'), '', { mode: 0o400 })
  await session.ask('/api/contents/shared', { copy_from: 'data' })
  await session.ask('/api/contents/shared/data/a.txt/checkpoints', {})
  const { mode } = await stat(join(shared, 'data/a.txt'))
  return (mode & 0o777) !== 0o400 && !existsSync(join(shared, 'data/.ipynb_checkpoints'))
}

/** Runs a cell as kept-output/page.js does, and leaves without saving. Returns whether the server writes the output. */
async function keepsOutput(session: TrialSession, kernel: string): Promise<boolean> {
  const path = 'trial.ipynb'
  const file = join(session.home, path)
  const cells = [
    { id: 'a', cell_type: 'code', source: CODE, metadata: {}, outputs: [], execution_count: null },
  ]
  await writeFile(file, JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells }))
  const { hash } = fileSchema.parse(JSON.parse(await session.ask(`/api/contents/${path}?hash=1`)))
  const atelier = { path, page: 'trial', hash, index: 0, isSaved: true }
  const run = await runCell(session, kernel, { cellId: 'a', atelier })
  const query = `path=${path}&page=trial&hash=${hash}&since=0`
  if ((await readerOf(session)(`/api/atelier/outputs?${query}&run=${run}`)) === undefined)
    return false
  await session.ask(`/api/atelier/runs?${query}&reason=leave`)
  await session.until(() => readFileSync(file, 'utf8').includes('"42"'))
  return true
}

/** Runs a cell in the kernel `id`, and returns the id of the request. */
async function runCell(session: TrialSession, id: string, metadata = {}): Promise<string> {
  const run = randomUUID()
  const socket = session.connect(`/api/kernels/${id}/channels`)
  const request = {
    channel: 'shell',
    header: { msg_id: run, msg_type: 'execute_request', session: id, version: '5.3' },
    parent_header: {},
    metadata,
    content: { code: CODE, silent: false },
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
  if (!outcome?.includes('"42"')) throw new Error(`The cell "${CODE}" gave ${outcome}.`)
  return run
}
