import { mkdir, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { InstallBuild } from '../install/build.ts'
import { programText } from '../../system/program-text.ts'

/** The packages of a new personal environment. plotly draws only with nbformat, but does not install it. */
export const TEMPLATE_PACKAGES = ['ipykernel', 'ipywidgets>=8,<9', 'nbformat', 'pip']

/** The folder of a build with the templates of personal environments, named after their Python: python3.11. */
const TEMPLATES = 'environments'

const COMPILE = programText(new URL('compile-modules.py', import.meta.url))

/** Unneeded files below site-packages: type information for libraries that are not installed. */
const UNUSED = ['jedi/third_party/typeshed/stubs', 'jedi/third_party/django-stubs/django-stubs']

/**
 * Creates the template of personal environments from downloaded wheels. Sessions copy it into homes, which needs no
 * package index and no time for unpacking and compiling.
 */
export async function makeTemplate(
  build: InstallBuild,
  { venv, wheels }: { readonly venv: string; readonly wheels: string },
): Promise<void> {
  const [version = ''] = (await readdir(join(venv, 'lib'))).filter((name) =>
    name.startsWith('python3.'),
  )
  // A link such as /usr/bin/python3 could lead to another version after an upgrade of the system.
  const base = await realpath(join(venv, 'bin', 'python'))
  const template = join(build.directory, TEMPLATES, version)
  const python = join(template, 'bin', 'python')
  const uv = [join(venv, 'bin', 'uv'), '--no-config', '--offline', '--no-cache'] as const
  await build.run([...uv, 'venv', '--relocatable', '--python', base, template])
  const from = ['--no-index', '--find-links', wheels, '--link-mode', 'copy'] as const
  await build.run([...uv, 'pip', 'install', '--python', python, ...from, ...TEMPLATE_PACKAGES])
  const packages = join(template, 'lib', version, 'site-packages')
  for (const folder of UNUSED) {
    await rm(join(packages, folder), { recursive: true, force: true })
    await mkdir(join(packages, folder), { recursive: true })
  }
  await build.run([python, '-c', COMPILE])
  await showSystemPackages(join(template, 'pyvenv.cfg'))
}

/** Lets environments use the packages of the system, and those that users have installed with `pip install --user`. */
async function showSystemPackages(file: string): Promise<void> {
  const text = await readFile(file, 'utf8')
  const name = 'include-system-site-packages'
  await writeFile(file, text.replace(`${name} = false`, `${name} = true`))
}
