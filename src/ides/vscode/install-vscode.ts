import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { arch } from 'node:process'
import type { InstallBuild, InstallPlan } from '../install/build.ts'
import { InstallError } from '../install/error.ts'
import { installExtensions } from './install-extensions.ts'
import { newestVersion, npmPath, runNpm } from './install-npm.ts'
import { codeServerIn, nodeIn } from '../install/installed.ts'
import { tryVsCode } from './try-vscode.ts'
import { bringCompiler, compileModules } from './vscode-native.ts'
import { adjustCodeServer, dropDependencies, dropUnused } from './vscode-package.ts'

/**
 * The version of code-server to install, and the major version of Node that it needs. The package of 4.151 has no
 * npm-shrinkwrap.json, and npm cannot resolve the beta versions that it names.
 */
const CODE_SERVER = '4.139.1'
const NODE = '24'

const NPM_INSTALL = ['install', '--ignore-scripts', '--omit=dev']

/**
 * Installs VS Code from the npm package code-server. The install script of code-server compiles modules that need extra
 * system libraries (Kerberos, SQLite), so this plan skips it and compiles only two small modules.
 */
export const vscodePlan: InstallPlan = {
  recipe: `code-server ${CODE_SERVER} on Node ${NODE} (3)`,
  steps: (build) => {
    const vscode = vscodeIn(build)
    return [
      { title: 'Preparing', seconds: 2, run: () => prepare(build) },
      {
        title: 'Downloading VS Code',
        seconds: 20,
        async run() {
          await writeManifest(build.directory)
          await runNpm(build, NPM_INSTALL)
          const node = join(build.directory, 'node_modules', `node-linux-${arch}`)
          await rename(node, join(build.directory, 'node'))
        },
      },
      {
        title: 'Downloading dependencies',
        seconds: 10,
        async run() {
          await dropDependencies(vscode)
          for (const cwd of [vscode, join(vscode, 'extensions')]) {
            // Has the exact versions of the release, because newer ones are incompatible. npm 12 reads only the new name.
            await rename(join(cwd, 'npm-shrinkwrap.json'), join(cwd, 'package-lock.json'))
            await runNpm(build, NPM_INSTALL, { cwd })
          }
        },
      },
      {
        title: 'Compiling',
        seconds: 20,
        run: () => compileModules(build, { vscode, node: join(build.directory, 'node') }),
      },
      {
        title: 'Cleaning up',
        seconds: 3,
        async run() {
          await adjustCodeServer(vscode)
          await dropUnused(build.directory, vscode)
        },
      },
    ]
  },
  async versions(build) {
    const modules = ['node-pty', '@parcel/watcher', '@vscode/fs-copyfile']
    const check = modules.map((name) => `require(${JSON.stringify(name)})`).join(';')
    await build.run([nodeIn(build.directory), '-e', check], { cwd: vscodeIn(build) })
    return { vscode: CODE_SERVER }
  },
  tryOut: tryVsCode,
  addOns: installExtensions,
  // Only updates Node, because this release of Atelier was tested with exactly this code-server.
  async isNewest(build) {
    const node = await build.run([nodeIn(build.directory), '--version'])
    const newest = await newestVersion(build, `node-linux-${arch}`, NODE)
    return newest !== undefined && node.endsWith(`\nv${newest}`)
  },
}

function vscodeIn(build: InstallBuild): string {
  return join(codeServerIn(build.directory), 'lib', 'vscode')
}

async function prepare(build: InstallBuild): Promise<void> {
  requireProcessor()
  await npmPath(build)
  await bringCompiler(build)
}

function requireProcessor(): void {
  if (arch !== 'x64' && arch !== 'arm64') {
    throw new InstallError(
      'Atelier cannot install VS Code on this type of processor.',
      'Install code-server yourself in /usr/local/bin or /usr/bin, where Atelier finds it.',
    )
  }
}

async function writeManifest(directory: string): Promise<void> {
  const dependencies = { 'code-server': CODE_SERVER, [`node-linux-${arch}`]: NODE }
  await writeFile(join(directory, 'package.json'), JSON.stringify({ private: true, dependencies }))
}
