import { spawnSync } from 'node:child_process'
import { rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../../src/ides/ides.ts'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { writeInstallState } from '../../../src/ides/install/state.ts'
import { run } from '../../cli/fixtures/run.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'
import { options, plans } from '../fixtures/build.ts'

const REPLACED = 'It was built with Python 3.11, but the server now has Python 3.13 in its place.'
const MEND = 'npm run atelier -- ide install jupyterlab'
const CONTEXT = { sessionId: 's', prefix: '/s/s', home: '/nonexistent', secret: 'x' }

/** Creates a server with a build of Jupyter on a fake Python 3.11, which only prints its minor version. */
async function server(t: Test) {
  const place = await dataDirectory(t)
  const [directory, link] = [join(place, 'ides'), join(place, 'python3')]
  const usePython = async (minor: number) => {
    await writeFile(`${link}.${minor}`, `#!/bin/sh\necho ${minor}\n`, { mode: 0o755 })
    await rm(link, { force: true })
    await symlink(`python3.${minor}`, link)
  }
  const build = `mkdir -p venv/bin && ln -s ${link} venv/bin/python
    printf 'home = ${place}\\nversion = 3.%s.2\\n' $(${link}) > venv/pyvenv.cfg`
  const install = () => installIde(options(directory, { ide: 'jupyterlab' }), plans(build))
  const ides = (hasOtherHosts = false) =>
    new Ides({ directory, path: '', hasOtherHosts, log: silent })
  const status = async (hasOtherHosts = false) =>
    (await ides(hasOtherHosts).list()).find(({ name }) => name === 'jupyterlab')
  const command = (...words: string[]) =>
    run('ide', ...words, '--set', `ides.directory=${directory}`)
  await usePython(11)
  await install()
  return { place, directory, link, usePython, install, ides, status, command }
}

t.test('a build whose Python was replaced is refused until it is built again', async (t) => {
  const { usePython, install, ides, status, command } = await server(t)
  t.match(await status(), { state: 'installed', message: null })
  t.equal(await install(), 'already installed')
  await usePython(13)
  t.match(await status(), { state: 'failed', message: REPLACED, mend: MEND })
  t.match((await command('list')).stdout, `JupyterLab: ${REPLACED}`)
  const refusal = {
    code: 'IDE_MISSING',
    message: `${REPLACED} An administrator can fix this: ${MEND}`,
  }
  await t.rejects(ides().get('jupyterlab').command(CONTEXT), refusal)
  await t.rejects(ides().jupyter(), refusal)
  t.equal(await install(), 'installed')
  t.match(await status(), { state: 'installed', message: null })
})

t.test('a build whose Python is gone says so, and shows the progress of its repair', async (t) => {
  const { directory, link, status } = await server(t)
  await rm(`${link}.11`)
  t.match(await status(), { state: 'failed', message: /3\.11, which is gone from the server/ })
  const progress = { state: 'installing', step: 'Working', percent: 7 } as const
  const rest = { message: null, mend: null, time: new Date().toISOString() }
  writeInstallState(join(directory, 'jupyter.state.json'), { ...progress, ...rest })
  t.match(await status(), progress)
})

t.test('a broken build is neither packed nor restored by a rollback', async (t) => {
  const { place, usePython, install, command } = await server(t)
  await usePython(13)
  t.match(await command('pack', join(place, 'ides.tar')), { code: 1, stderr: REPLACED })
  await install()
  t.match(await command('rollback', 'jupyterlab'), { code: 1, stderr: REPLACED })
})

t.test('the doctor names cause and fix once', async (t) => {
  const { directory, usePython } = await server(t)
  await usePython(13)
  const set = { 'ides.directory': directory }
  const says = `${REPLACED} Build it again: ${MEND}`
  const all = await examined(['ides', 'ide-jupyterlab'], set)
  t.strictSame(all.failed, [`ides failed: Jupyter cannot run on this server. ${says}`])
  t.match((await examined(['ide-jupyterlab'], set)).of('ide-jupyterlab'), says)
  const withSlurm = await examined(['ides'], { ...set, 'launcher.clusters.Slurm.type': 'slurm' })
  t.match(withSlurm.of('ides'), /^warning: Jupyter cannot run on this server/)
})

t.test('if sessions may run on other hosts, each session checks its own Python', async (t) => {
  const { usePython, ides, status } = await server(t)
  await usePython(13)
  t.match(await status(true), { state: 'installed', message: REPLACED, mend: MEND })
  const own = await dataDirectory(t)
  const jupyter = ides(true).get('jupyterlab')
  const { script, environment } = await jupyter.command({ ...CONTEXT, home: own })
  const env = { ...environment, HOME: own, ATELIER_DIRECTORY: own, ATELIER_SOCKET: `${own}/s` }
  t.match(spawnSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' }), {
    status: 1,
    stderr: `Jupyter cannot start. ${REPLACED}`,
  })
})
