import { mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { arch } from 'node:process'
import { z } from 'zod'

/**
 * Dependencies of VS Code's server that it loads only for features that are not available here: Copilot's agents and
 * their sandboxes, proxies with Kerberos, Windows, and containers.
 */
const UNUSED_DEPENDENCIES = [
  '@devcontainers/cli',
  '@github/copilot-sdk',
  '@microsoft/mxc-sdk',
  '@vscode/sandbox-runtime',
  '@vscode/sqlite3',
  '@vscode/windows-process-tree',
  '@vscode/windows-registry',
  'kerberos',
  'ssh2',
]

/** Default settings, which users can change. Machine settings would override the users' own. */
const DEFAULTS = {
  'chat.disableAIFeatures': true,
  'extensions.autoCheckUpdates': false,
  'extensions.autoUpdate': false,
  // Port forwarding is disabled (--disable-proxy), so VS Code must not offer it.
  'remote.autoForwardPorts': false,
  'telemetry.telemetryLevel': 'off',
  'workbench.enableExperiments': false,
  'workbench.startupEditor': 'none',
  // VS Code opens the whole home directory, and watching these folders would exceed the account's limit of watches.
  'files.watcherExclude': {
    '**/.cache/**': true,
    '**/.local/**': true,
    '**/.npm/**': true,
    '**/miniconda3/**': true,
    '**/anaconda3/**': true,
  },
}

const manifestSchema = z.looseObject({ dependencies: z.record(z.string(), z.string()) })

/** Removes unused dependencies from VS Code's manifest before installation. */
export async function dropDependencies(vscode: string): Promise<void> {
  const file = join(vscode, 'package.json')
  const manifest = manifestSchema.parse(JSON.parse(await readFile(file, 'utf8')))
  for (const name of UNUSED_DEPENDENCIES) delete manifest.dependencies[name]
  await writeFile(file, JSON.stringify(manifest, null, 2))
}

/** Does the work of code-server's install script, and sets our defaults through an extension. */
export async function adjustCodeServer(vscode: string): Promise<void> {
  await link('code-linux.sh', join(vscode, 'bin/remote-cli/code-server'))
  await link('code-linux.sh', join(vscode, 'bin/remote-cli/code'))
  await link('browser-linux.sh', join(vscode, 'bin/helpers/browser.sh'))
  const extension = join(vscode, 'extensions', 'atelier-defaults')
  await mkdir(extension)
  await writeFile(
    join(extension, 'package.json'),
    JSON.stringify({
      name: 'atelier-defaults',
      displayName: 'Atelier defaults',
      publisher: 'atelier',
      version: '1.0.0',
      engines: { vscode: '*' },
      contributes: { configurationDefaults: DEFAULTS },
    }),
  )
}

/** Removes files that only the build needed, and those for other systems. */
export async function dropUnused(build: string, vscode: string): Promise<void> {
  const modules = join(vscode, 'node_modules')
  const own = `linux-${arch}`
  await Promise.all([
    rm(join(build, 'node', 'include'), { recursive: true }),
    rm(join(vscode, 'extensions', 'copilot'), { recursive: true }),
    keepOnly(join(modules, '@vscode/ripgrep-universal/bin'), own),
    keepOnly(join(modules, 'node-pty/prebuilds'), own),
  ])
}

async function keepOnly(directory: string, name: string): Promise<void> {
  const others = (await readdir(directory)).filter((entry) => entry !== name)
  await Promise.all(others.map((entry) => rm(join(directory, entry), { recursive: true })))
}

async function link(target: string, file: string): Promise<void> {
  await rm(file, { force: true })
  await symlink(target, file)
}
