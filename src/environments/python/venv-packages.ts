import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'

/** Where pip got a package that is not from an index: the file direct_url.json of PEP 610. */
const originSchema = z.object({
  url: z.string(),
  subdirectory: z.string().optional(),
  vcs_info: z.object({ vcs: z.string(), commit_id: z.string() }).optional(),
  dir_info: z.object({ editable: z.boolean().optional() }).optional(),
})

export interface VenvPackage {
  readonly name: string
  readonly version: string | undefined
  readonly origin?: z.infer<typeof originSchema> | undefined
}

/** Old versions of these tools fail in a newer Python. */
const TOOLS = ['pip', 'setuptools', 'wheel']

/** Returns the name of a package in the one spelling that pip compares. */
export function packageName(text: string): string {
  return text.toLowerCase().replaceAll(/[-_.]+/g, '-')
}

/** Returns the packages of virtual environments without running their Python. If several have a package, the last one wins. */
export async function readPackages(venvs: readonly string[]): Promise<readonly VenvPackage[]> {
  const found = new Map<string, VenvPackage>()
  const list = (folder: string) => readdir(folder).catch((): string[] => [])
  for (const venv of venvs) {
    for (const python of await list(join(venv, 'lib'))) {
      const folder = join(venv, 'lib', python, 'site-packages')
      for (const entry of await list(folder)) {
        const [, name, version] =
          /^(\w.*?)(?:-(\d[^-]*)(?:-py.*)?)?\.(?:dist-info|egg|egg-info|egg-link)$/.exec(entry) ??
          []
        if (name === undefined) continue
        const origin = await readOrigin(join(folder, entry))
        found.set(packageName(name), { name: packageName(name), version, origin })
      }
    }
  }
  return [...found.values()]
}

async function readOrigin(record: string): Promise<VenvPackage['origin']> {
  if (record.endsWith('.egg-link')) {
    const [folder = '', project = '.'] = (await readFile(record, 'utf8')).split('\n')
    return { url: join(folder, project), dir_info: { editable: true } }
  }
  const text = await readFile(join(record, 'direct_url.json'), 'utf8').catch(() => undefined)
  return text === undefined ? undefined : originSchema.parse(JSON.parse(text))
}

/** Returns the argument with which pip installs a package again, in the same version unless `newest` is set. */
export function toRequirement({ name, version, origin }: VenvPackage, newest: boolean): string {
  if (origin === undefined) {
    return newest || version === undefined || TOOLS.includes(name) ? name : `${name}==${version}`
  }
  const { url, vcs_info: vcs, subdirectory } = origin
  const address = vcs === undefined ? url : `${vcs.vcs}+${url}@${vcs.commit_id}`
  const source = subdirectory === undefined ? address : `${address}#subdirectory=${subdirectory}`
  return origin.dir_info?.editable ? `--editable=${source}` : `${name} @ ${source}`
}
