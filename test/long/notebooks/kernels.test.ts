import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { until } from '../../fixtures/until.ts'
import { makeFolder, notebook, runJob, uv, write } from '../../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../../ides/fixtures/kernel-socket.ts'
import { asUser, makeHome, PREFIX, startIde } from '../../ides/fixtures/running-ide.ts'
import { makeWheel } from '../../ides/fixtures/wheel.ts'

/** The conda environment of install-conda.sh. */
const GEO = join(TEST_CACHE, 'geo')
const WHERE = 'import os, sys; print(sys.prefix, os.environ.get("PROJ_DATA"))'
const IN_GEO = `${GEO} ${GEO}/share/proj\n`

const home = makeHome(t, "it's my home")
const env = { HOME: home, PATH: '/usr/bin:/bin' }
for (const name of ['.conda', '.pip', 'maps', 'proj', 'proj/notes']) makeFolder(join(home, name))
write(home, '.conda/environments.txt', `${GEO}\n`)
write(home, '.pip/pip.conf', `[global]\nno-index = true\nfind-links = ${TEST_CACHE}/wheels-3.13\n`)

function makeProject(name: string, python: string): string {
  const path = join(home, name, '.venv')
  execFileSync(uv, ['venv', '--quiet', '--offline', '--python', python, path], { env, ...asUser })
  return path
}

const project = makeProject('proj', '/usr/bin/python3')
const running = await startIde(t, 'jupyterlab', { home })

interface Spec {
  readonly name: string
  readonly spec: { display_name: string; metadata: { atelier?: { prefix: string } } }
}

function kernelOf(prefix: string): Promise<Spec> {
  return until(async () => {
    const { body } = await running.ask('GET', `${PREFIX}/api/kernelspecs`)
    const specs = Object.values<Spec>(JSON.parse(body).kernelspecs)
    return specs.find(({ spec }) => spec.metadata.atelier?.prefix === prefix)
  })
}

t.test("a notebook runs in its project's environment, where pip is pip", async (t) => {
  const kernel = await openKernel(running, 'python3', 'proj/notes')
  t.teardown(() => kernel.close())
  t.equal(await kernel.run(WHERE), `${project} None\n`)
  const installed = await kernel.run(`%pip install ${makeWheel(t, 'mine')}`)
  t.match(installed, /Looking in links: [^]*Successfully installed mine/, 'pip reads pip.conf')
  t.match(await kernel.run('!pip --version && mine'), /^pip \d+[^]*hello/)
  const job = write(home, 'proj/a.sh', 'pip freeze; python -m pip freeze')
  t.match(await runJob(t, 'shell', home, job), /^mine @ .*\nmine @ .*\n$/)
})

t.test('a conda environment is a kernel, and is activated there and in jobs', async (t) => {
  const { name, spec } = await kernelOf(GEO)
  t.match(spec.display_name, /^Python 3\.13\.\d+ \(conda geo\)$/)
  const kernel = await openKernel(running, name, 'proj')
  t.teardown(() => kernel.close())
  t.equal(await kernel.run(WHERE), IN_GEO)
  const kernelspec = { name, display_name: 'Geo', language: 'python' }
  const file = write(home, 'proj/geo.ipynb', notebook(WHERE, { kernelspec }))
  t.equal(await runJob(t, 'notebook', home, file), IN_GEO)
})

t.test('a new environment without ipykernel says so, and adds ipykernel', async (t) => {
  const path = makeProject('newer', `${GEO}/bin/python`)
  const { spec } = await kernelOf(path)
  t.match(spec.display_name, /^Python 3\.13\S* \(~\/newer\/\.venv\), needs ipykernel$/)
  const file = write(home, 'newer/a.ipynb', notebook(WHERE))
  t.match(await runJob(t, 'notebook', home, file), `atelier: The environment ${path} has no ipyk`)
  const first = await openKernel(running, 'python3', 'newer')
  t.teardown(() => first.close())
  t.match(await first.run(WHERE), /has no ipykernel[^]*%pip install ipykernel/)
  t.match(
    await first.run('%pip install --no-compile ipykernel'),
    /Successfully installed[^]*Restart/,
  )
  const second = await openKernel(running, 'python3', 'newer')
  t.teardown(() => second.close())
  t.equal(await second.run(WHERE), `${path} None\n`)
})

t.test("a session's conda environment stays out of projects, jobs and Jupyter", async (t) => {
  const id = `${GEO}/bin/python3`
  const place = { source: 'conda', name: 'geo', program: id, prefix: GEO, kernel: true } as const
  const python = { id, language: 'python', version: '3.13', label: 'geo', ...place } as const
  const folder = join(home, 'maps')
  const chosen = await startIde(t, 'jupyterlab', { home, folder, versions: { python } })
  for (const [path, wanted] of [
    ['maps', IN_GEO],
    ['proj', `${project} None\n`],
  ]) {
    const kernel = await openKernel(chosen, 'python3', path)
    t.equal(await kernel.run(WHERE), wanted)
    kernel.close()
  }
  const shown = await runInTerminal(chosen, `python -c '${WHERE}'`)
  t.match(shown.replaceAll('\r', ''), IN_GEO)
  t.notMatch(readFileSync(`/proc/${chosen.child.pid}/environ`, 'utf8'), 'PROJ_DATA')
  const job = await runJob(t, 'python', home, write(folder, 'a.py', WHERE))
  t.match(job, `${home}/.virtualenvs/python3`)
})
