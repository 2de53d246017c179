// Makes one kind of connection with Atelier's own code, in the environment of this process: connect.js KIND FOLDER
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'
import { chooseConda } from '../../../src/ides/install/conda.ts'
import { buildIn } from '../../../src/ides/install/family.ts'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { familyPaths } from '../../../src/ides/install/installed.ts'
import { warner } from '../../../src/ides/ssh/front/warnings.ts'
import { fetchExtensions } from '../../../src/ides/vscode/fetch-extensions.ts'
import { options } from '../../ides/fixtures/build.ts'

const [kind = '', folder = '', ...words] = process.argv.slice(2)
const paths = familyPaths(folder, 'vscode')
const build = buildIn(folder, options(folder), paths)

const KINDS: Readonly<Record<string, () => Promise<unknown>>> = {
  vscode: () => installIde(options(folder, { ide: 'vscode' })),
  jupyter: () => installIde(options(folder, { ide: 'jupyterlab' })),
  async conda() {
    const conda = await chooseConda(build, { scratch: folder, ide: 'rstudio' })
    await conda.create(join(folder, 'prefix'), ['r-base'])
  },
  rattler() {
    const program = new URL('../../../src/ides/install/install-conda-packages.py', import.meta.url)
    const args = [
      'create',
      'https://rattler.site.test/channel',
      folder,
      join(folder, 'prefix'),
      'r',
    ]
    return build.run(['python3', '-I', fileURLToPath(program), ...args])
  },
  // The installer's own call would change the packages of this machine.
  apt() {
    writeFileSync(join(folder, 'sources.list'), 'deb https://apt.site.test/ stable main\n')
    const settings = [`Dir::Etc=${folder}`, `Dir::State=${folder}`, `Dir::Cache=${folder}`]
    return build.run(['apt-get', ...settings.flatMap((each) => ['-o', each]), 'update'])
  },
  extensions() {
    const choice = { names: ['some.extension'], gallery: 'https://gallery.site.test' }
    return fetchExtensions({ choice, codeServer: words, directory: folder, paths }, options(folder))
  },
  front: () => warner(process.env, { ids: ['a'], warn: () => true })(),
  async kubernetes() {
    const { KubernetesApi, readKubeConfig } =
      await import('../../../src/launcher/plugins/kubernetes/api.ts')
    const cluster = { server: 'https://kubernetes.site.test', 'proxy-url': words[0] }
    const config = {
      clusters: [{ name: 'c', cluster }],
      users: [{ name: 'u', user: { token: 't' } }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    }
    writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(config))
    const api = new KubernetesApi({ config: readKubeConfig(join(folder, 'kubeconfig'), {}) })
    await api.delete('/anything').finally(() => api.close())
  },
}

// The registries have no packages, so the installers fail after their first request.
process.stdout.write(inspect(await KINDS[kind]?.().catch((error: unknown) => error)))
