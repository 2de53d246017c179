import { basename, join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { debianHost } from '../../fixtures/hosts/debian-host.ts'
import { network } from '../../fixtures/network/network.ts'
import { registries, REGISTRY_FILES } from '../../fixtures/hosts/registries.ts'

const IDES = '/var/lib/atelier/ides'
const VSCODE = `${IDES}/vscode/node/bin/node ${IDES}/vscode/node_modules/code-server/out/node/entry.js`
const NO_GALLERY = `--set 'ides.vscode_extensions=[]'`
const PIP = `${IDES}/jupyter/venv/bin/python -m pip`

const file = await builtPackage(await dataDirectory(t))
const { hosts, own } = network(t, 1)
const [host] = hosts
if (!host) throw new Error('the network has no host')
const { environment } = await registries(t, own)
const debian = await debianHost(t, {
  name: 'server',
  host,
  atHand: ['nftables', 'python3', 'python3-venv'],
  shown: { [join('/srv', basename(file))]: file, ...REGISTRY_FILES },
})

/** Runs a command on the server and returns its output. Throws if the command fails. */
async function inside(command: string): Promise<string> {
  const variables = Object.entries(environment).map(([name, value]) => `export ${name}='${value}'`)
  const { code, stdout, stderr } = await debian.run([...variables, command].join('\n'))
  if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
  return stdout.trim()
}

t.test('a new server without npm, Python, R and a compiler can install IDEs', async (t) => {
  await inside(`apt-get install -y /srv/${basename(file)}`)
  await inside('! command -v npm && ! command -v python3 && ! command -v g++')
  t.match(await inside('atelier ide list'), /: atelier ide install vscode$/m)
  await inside('useradd --create-home ada')
  await inside(`atelier ide install jupyterlab jupyter-notebook vscode rstudio ${NO_GALLERY}`)
  t.match(await inside(`runuser -u ada -- ${IDES}/rstudio/default-r --version`), /^R version 4\.5/)
  t.match(await inside(`runuser -u ada -- ${VSCODE} --version`), /^\d+\.\d+\.\d+ /m)
  for (const name of ['jupyter-lab', 'jupyter-notebook']) {
    const version = `runuser -u ada -- ${IDES}/jupyter/venv/bin/${name} --version`
    t.match(await inside(version), /^\d+\.\d+\.\d+$/m)
  }
})

t.test('user commands and kernels use a Python path that survives updates', async (t) => {
  const python = `$(readlink -f ${IDES}/jupyter)/venv/bin/python`
  const named = await inside(`runuser -u ada -- ${python} -c 'import sys; print(sys.executable)'`)
  t.equal(named, `${IDES}/jupyter/venv/bin/python3`)
})

t.test('the install command updates only outdated IDEs', async (t) => {
  // Installs an old version of a dependency of Jupyter.
  await inside(`${PIP} install idna==3.6`)
  const said = await inside(`atelier ide install jupyterlab vscode ${NO_GALLERY}`)
  t.match(said, /^JupyterLab and Jupyter Notebook: installed$/m)
  t.match(said, /^VS Code: already up to date$/m)
  t.notMatch(await inside(`${PIP} show idna`), /^Version: 3\.6$/m)
  t.match(await inside('atelier ide install jupyterlab'), /: already up to date$/m)
})

t.test(
  'a rollback returns to the build before the update, and a second one undoes that',
  async (t) => {
    t.match(await inside('atelier ide rollback jupyterlab'), /^New sessions get the previous build/)
    t.match(await inside(`${PIP} show idna`), /^Version: 3\.6$/m)
    await inside('atelier ide rollback jupyterlab')
    t.notMatch(await inside(`${PIP} show idna`), /^Version: 3\.6$/m)
  },
)
