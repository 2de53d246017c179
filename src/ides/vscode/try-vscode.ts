import type { InstallBuild } from '../install/build.ts'
import { programIn } from '../install/installed.ts'
import { trySession } from '../install/trial.ts'
import { makeSharedFolder, readerOf, requireProtections } from '../protections.ts'
import { vscodeProtections } from './vscode-protections.ts'
import { VsCode } from './vscode.ts'

/** Starts the VS Code of a build, loads its page and workbench, and checks its protections. Throws if that does not work. */
export async function tryVsCode(build: InstallBuild): Promise<void> {
  const find = async () => ({ ...programIn(build.directory, 'vscode'), version: null })
  await trySession(build, { name: 'vscode', ide: new VsCode({ find }) }, async (session) => {
    const page = await session.ask(`/?folder=${encodeURIComponent(session.home)}`)
    const script = /<script [^>]*src="(?:\.\/)?([^"]*\/workbench\.js)"/.exec(page)?.[1]
    if (script === undefined) throw new Error('The page of VS Code has no workbench.')
    await session.ask(`/${script}`)
    requireProtections(await vscodeProtections(readerOf(session), await makeSharedFolder(session)))
  })
}
