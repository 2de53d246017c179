import { readdir } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { packageCommand } from '../../system/package-manager.ts'
import { installCommand } from '../install/installed.ts'

/**
 * Returns what Jupyter's `build` and the folders in `path` lack for links that open a repository. Null if nothing is
 * missing, or if Jupyter is not Atelier's own.
 */
export async function linkProblem(build: string, path?: string): Promise<string | null> {
  const lib = join(build, 'venv/lib')
  const pythons = await readdir(lib).catch(() => undefined)
  if (pythons === undefined) return null
  if (!pythons.some((each) => existsSync(join(lib, each, 'site-packages/nbgitpuller')))) {
    return `This server lacks nbgitpuller. Ask your administrator to add it to ides.jupyter_packages, and to run: ${installCommand('jupyterlab')}`
  }
  if (path?.split(':').some((folder) => existsSync(join(folder, 'git'))) !== false) return null
  return `This server lacks Git. Ask your administrator to run: ${packageCommand(['git'])}`
}
