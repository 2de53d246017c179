import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { packageManager } from '../../system/package-manager.ts'
import { programText } from '../../system/program-text.ts'
import type { InstallBuild, InstallPlan } from '../install/build.ts'
import { makeTemplate, TEMPLATE_PACKAGES } from './environment-template.ts'
import { choosePython } from '../install/python.ts'
import { familyPaths, programIn } from '../install/installed.ts'
import { CommandFailed } from '../install/command.ts'
import type { JupyterChoice } from '../install/options.ts'
import type { InstallStep } from '../install/steps.ts'
import { describeChoice, ownPackages, unmetChoice, versionOptions } from './jupyter-packages.ts'
import { stabilizePython } from './jupyter-python.ts'
import { tryJupyter } from './try-jupyter.ts'
import { installPackages } from '../install/system-packages.ts'

const STORE_EXPORT_FORMATS = programText(
  new URL('atelier_jupyter/export_formats.py', import.meta.url),
)

/** The number of packages including dependencies (JupyterLab 4.6, Notebook 7.6). */
const EXPECTED_PACKAGES = 97

/** Installs JupyterLab and Jupyter Notebook in their own Python environment, and the template of personal environments. */
export function jupyterPlan(
  choice: JupyterChoice = { packages: [], versions: 'tested' },
): InstallPlan {
  return {
    recipe: `${describeChoice(choice)} (4)`,
    steps: (build) => steps(build, choice),
    async versions(build) {
      const jupyterlab = await version(build, 'jupyterlab')
      return { jupyterlab, 'jupyter-notebook': await version(build, 'jupyter-notebook') }
    },
    tryOut: tryJupyter,
    async isNewest(build) {
      const pip = [pythonIn(build), '-m', 'pip', 'install', '--no-user', '--dry-run'] as const
      // Includes dependencies, because most security fixes are in them.
      const upgrade = ['--upgrade', '--upgrade-strategy=eager', ...versionOptions(choice)]
      const output = await build.run([...pip, ...upgrade, ...ownPackages(choice)])
      return !/^Would install /m.test(output)
    },
    async rescue(build, ide) {
      // Red Hat has no package of Jupyter.
      if (!build.root || packageManager(build.environment['PATH']) !== 'apt-get') return false
      await installPackages(build, ['jupyter-notebook', 'python3-ipykernel'])
      return ide === 'jupyter-notebook'
    },
  }
}

function steps(build: InstallBuild, choice: JupyterChoice): readonly InstallStep[] {
  const venv = join(build.directory, 'venv')
  const python = pythonIn(build)
  const wheels = join(build.directory, 'wheels')
  return [
    {
      title: 'Creating a Python environment',
      seconds: 5,
      async run() {
        const base = await choosePython(build, 'jupyterlab')
        // With access to the system's packages, Jupyter also finds extensions that users have installed in their homes.
        await build.run([base, '-m', 'venv', '--system-site-packages', venv])
      },
    },
    {
      title: 'Downloading Jupyter',
      seconds: 10,
      async run(tell) {
        const pip = [python, '-m', 'pip', 'wheel', '--wheel-dir', wheels] as const
        const packages = [...versionOptions(choice), ...ownPackages(choice), ...TEMPLATE_PACKAGES]
        try {
          await build.run([...pip, ...packages], { onLine: countPackages(tell) })
        } catch (error) {
          throw (error instanceof CommandFailed && unmetChoice(error, choice)) || error
        }
      },
    },
    {
      title: 'Installing Jupyter',
      seconds: 25,
      async run() {
        const pip = [python, '-m', 'pip', 'install', '--no-index', '--find-links', wheels] as const
        await build.run([...pip, '--ignore-installed', ...ownPackages(choice)])
        await writeSettings(venv)
        await build.run([python, '-c', STORE_EXPORT_FORMATS])
        const { link } = familyPaths(dirname(build.directory), 'jupyter')
        await stabilizePython(venv, { stable: join(link, 'venv'), root: build.root })
      },
    },
    {
      title: 'Preparing Python environments',
      seconds: 6,
      async run() {
        await makeTemplate(build, { venv, wheels })
        await rm(wheels, { recursive: true })
      },
    },
  ]
}

function pythonIn(build: InstallBuild): string {
  return join(build.directory, 'venv', 'bin', 'python')
}

function countPackages(tell: (fraction: number) => void): (line: string) => void {
  let packages = 0
  return (line) => {
    if (!line.startsWith('Collecting ')) return
    packages += 1
    tell(packages / (EXPECTED_PACKAGES + 1))
  }
}

/** Files below the environment that set JupyterLab's defaults. */
const SETTINGS = {
  // Users cannot rebuild a shared JupyterLab, so it must not offer that.
  'etc/jupyter/labconfig/page_config.json': { buildAvailable: false, buildCheck: false },
  // Without this, JupyterLab asks each user whether it may fetch news.
  'share/jupyter/lab/settings/overrides.json': {
    '@jupyterlab/apputils-extension:notification': { fetchNews: 'false', checkForUpdates: false },
  },
}

async function writeSettings(venv: string): Promise<void> {
  for (const [name, content] of Object.entries(SETTINGS)) {
    const file = join(venv, name)
    await mkdir(dirname(file), { recursive: true })
    await writeFile(file, JSON.stringify(content))
  }
}

async function version(
  build: InstallBuild,
  name: 'jupyterlab' | 'jupyter-notebook',
): Promise<string> {
  const output = await build.run([programIn(build.directory, name).words[0], '--version'])
  const found = /^\d+\.\d+\S*$/m.exec(output)?.[0]
  if (found === undefined) throw new Error(`${name} did not print its version: ${output}`)
  return found
}
