import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import {
  listProcesses,
  readJobDirectory,
  readStat,
} from '../../../src/launcher/plugins/kit/processes.ts'
import { until } from '../../fixtures/until.ts'
import { makeFolder, uv, write } from '../../ides/fixtures/home-jobs.ts'
import { openNotebookKernel } from '../../ides/fixtures/kernel-socket.ts'
import {
  asUser,
  makeHome,
  PREFIX,
  type RunningIde,
  startIde,
} from '../../ides/fixtures/running-ide.ts'

/** Prints what a notebook can find out about its kernel. */
const DESCRIBE = `import gc, json, os, re, signal, sys
status = [line for line in open("/proc/self/status") if line.startswith(("Umask", "SigIgn", "SigBlk"))]
facts = dict(
    folder=os.getcwd(), variables=dict(os.environ), path=sys.path, python=sys.executable, words=sys.argv,
    command=open("/proc/self/cmdline").read(), limits=open("/proc/self/limits").read(), status=status,
    gc=gc.get_threshold(), notebook=__session__, started=started, leads=os.getsid(0) == os.getpid(),
)
print(re.sub("kernel-[0-9a-f-]{36}", "kernel", json.dumps(facts)))`

const home = makeHome(t)
const startup = '.ipython/profile_default/startup'
for (const name of ['notes', '.jupyter', '.ipython', '.ipython/profile_default', startup]) {
  makeFolder(join(home, name))
}
write(home, `${startup}/mine.py`, 'import os; started = os.getcwd(); open("started", "w").close()')

function kernelsOf({ directory }: RunningIde): number[] {
  return listProcesses()
    .map(({ pid }) => pid)
    .filter((pid) => readJobDirectory(pid) === directory)
    .filter((pid) => /\0-f\0.*kernel-/.test(readOfProcess(pid, 'cmdline')))
}

function readOfProcess(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    return ''
  }
}

/** Starts JupyterLab with these lines in its configuration file. */
function startWith(t: Test, config = '', environment = {}): Promise<RunningIde> {
  write(home, '.jupyter/jupyter_server_config.py', config)
  return startIde(t, 'jupyterlab', { home, environment })
}

/** Waits until the early kernel has begun to import its modules, and returns its process id. */
function earlyKernelOf(running: RunningIde): Promise<number> {
  return until(() => kernelsOf(running).find((pid) => readOfProcess(pid, 'maps').includes('_zmq')))
}

const PID = 'import os; os.getpid()'

await t.test('the first notebook gets the early kernel, which is like any other', async (t) => {
  const running = await startWith(t)
  const early = await earlyKernelOf(running)
  t.equal((await running.ask('GET', `${PREFIX}/api/kernels`)).body, '[]')
  t.notOk(existsSync(join(home, 'started')), 'no startup file has run')

  const first = await openNotebookKernel(running, 'notes/a.ipynb')
  t.equal(await first.run(PID), String(early))
  const facts = JSON.parse(await first.run(DESCRIBE))
  t.has(facts, { started: join(home, 'notes'), notebook: join(home, 'notes/a.ipynb') })

  const sleeping = first.run('import time; open("asleep", "w").close(); time.sleep(1000)')
  await until(() => existsSync(join(home, 'notes/asleep')))
  await running.ask('POST', `${PREFIX}/api/kernels/${first.id}/interrupt`)
  t.match(await sleeping, 'KeyboardInterrupt')

  await first.shutDown()
  const second = await openNotebookKernel(running, 'notes/a.ipynb')
  t.not(await second.run(PID), String(early))
  t.strictSame(facts, JSON.parse(await second.run(DESCRIBE)))
})

await t.test('a package that was installed meanwhile is in the first kernel', async (t) => {
  const running = await startWith(t)
  await earlyKernelOf(running)
  const [python = ''] = readdirSync(join(home, '.virtualenvs'))
  const packages = `.virtualenvs/${python}/lib/${python}/site-packages`
  const file = write(home, `${packages}/new.pth`, 'import sys; sys.is_new = True\n')
  t.teardown(() => rmSync(file))
  const kernel = await openNotebookKernel(running, 'notes/b.ipynb')
  const shown = await kernel.run('import os, sys; print(sys.is_new, os.getcwd(), __session__)')
  t.equal(shown, `True ${home}/notes ${home}/notes/b.ipynb\n`)
})

await t.test("a project's notebook gets its own environment", async (t) => {
  const running = await startWith(t)
  const early = await earlyKernelOf(running)
  makeFolder(join(home, 'project'))
  const project = join(home, 'project/.venv')
  const options = { env: { HOME: home }, ...asUser }
  execFileSync(uv, ['venv', '-q', '--offline', '--python', '/usr/bin/python3', project], options)
  const kernel = await openNotebookKernel(running, 'project/a.ipynb')
  t.equal(await kernel.run('import sys; print(sys.prefix)'), `${project}\n`)
  await until(() => readStat(early) === undefined)
})

for (const [change, code, shown] of [
  ['os.environ["MINE"] = "yes"', 'print(os.environ["MINE"])', 'yes\n'],
  ['os.umask(0o017)', 'print(oct(os.umask(0)))', '0o17\n'],
] as const) {
  await t.test(`the first kernel inherits ${change} of a configuration file`, async (t) => {
    const running = await startWith(t, `import os; ${change}`)
    await earlyKernelOf(running)
    const kernel = await openNotebookKernel(running, 'a.ipynb')
    t.equal(await kernel.run(`import os; ${code}`), shown)
  })
}

await t.test('a relative PYTHONPATH begins in the folder of the notebook', async (t) => {
  const running = await startWith(t, '', { PYTHONPATH: 'lib' })
  const kernel = await openNotebookKernel(running, 'notes/a.ipynb')
  t.equal(await kernel.run('import sys; print(sys.path[0])'), `${home}/notes/lib\n`)
})

await t.test('an early kernel that no notebook needs ends', async (t) => {
  const config = 'from atelier_jupyter import early_kernel; early_kernel.WAIT_SECONDS = 0'
  const running = await startWith(t, config)
  await until(() => kernelsOf(running).length === 0)
  t.equal(await (await openNotebookKernel(running, 'a.ipynb')).run('1+1'), '2')
})

await t.test('ATELIER_EARLY_KERNEL=no starts no early kernel', async (t) => {
  t.strictSame(kernelsOf(await startWith(t, '', { ATELIER_EARLY_KERNEL: 'no' })), [])
})
