import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { jobProcesses } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { jobFromSession, openTerminal } from '../../fixtures/jobs/job-from-session.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { realIdes } from '../../fixtures/sessions/real-ides.ts'
import { until } from '../../fixtures/until.ts'

interface VersionList {
  readonly items: readonly { id: string; language: string; label: string; kernel: boolean }[]
}

const jupyterPython = join(TEST_CACHE, 'ides/jupyter/venv/bin/python3')

/** Creates a virtual environment that can use the packages of Jupyter's own environment. */
function makeEnvironment(directory: string): string {
  execFileSync(jupyterPython, ['-m', 'venv', '--without-pip', directory])
  const folders = 'import site; print(site.getsitepackages()[0])'
  const of = (python: string) => execFileSync(python, ['-c', folders], { encoding: 'utf8' }).trim()
  const program = join(directory, 'bin/python3')
  writeFileSync(join(of(program), 'jupyter.pth'), of(jupyterPython))
  return program
}

t.test('a session of JupyterLab, from its start to its end', async (t) => {
  const { atelier, user, configure, environments } = await realIdes()
  const list = () =>
    // On a busy server, the versions may not be known at once.
    until(
      async () => (await user.request<Partial<VersionList>>('GET', '/api/v1/versions')).body.items,
    )
  const before = await list()
  t.ok(before.some(({ id }) => id === '/usr/bin/python3'))
  if (!before.some(({ id }) => id === '/usr/bin/R'))
    throw new Error('R is missing: run test/setup.js')

  // A Python that is installed after the start of Atelier can be chosen at once.
  const environment = join(environments, 'analysis')
  const program = makeEnvironment(environment)
  t.notOk(before.some(({ id }) => id === program))
  // The folder remembers the choice. Sessions of other tests, which share the home directory, must not get it.
  const chosen = { python: program, r: '/usr/bin/R', folder: environments }
  const lab = await user.start('jupyterlab', 'Active', chosen)
  t.match(lab, chosen)
  const python = await startKernel(user, lab.url)

  await t.test('the session runs the chosen versions of Python and R', async (t) => {
    const versions = await list()
    t.match(
      versions.find(({ id }) => id === program),
      { label: /^Python 3\.\d+\.\d+ \(venv analysis\)$/, kernel: true },
    )
    t.equal(
      await python.run('import sys; print(sys.executable, sys.prefix)'),
      `${program} ${environment}\n`,
      'the kernel uses the chosen Python',
    )
    const inShell = 'python3 -c "import sys; print(sys.prefix)"'
    t.match(
      await python.run(`import subprocess; print(subprocess.getoutput('${inShell}'))`),
      environment,
      'programs that the kernel starts use it too',
    )
    const r = await startKernel(user, lab.url, 'ir')
    t.match(await r.run('cat(Sys.which("R"))'), /\/atelier\/commands\/\d+\/R$/)
    t.equal(await r.run('cat(6*7)'), '42')
    await user.request('DELETE', `${lab.url}api/kernels/${r.id}`)
    const terminal = await openTerminal(user, lab)
    terminal.type(`${inShell}; echo do\\ne`)
    await until(() => terminal.shown().includes('done'))
    t.match(terminal.shown(), environment, 'terminals use it too')
    terminal.close()
  })

  await t.test('missing or invalid versions are refused before the session starts', async (t) => {
    for (const wanted of [
      { python: '/nowhere/python3' },
      { r: program },
      { python: 'x; reboot' },
    ]) {
      const answer = await user.request('POST', '/api/v1/sessions', {
        ide: 'jupyterlab',
        ...wanted,
      })
      t.match(answer, { status: 409, body: { error: { code: 'VERSION_UNUSABLE' } } })
    }
    t.equal((await user.request('POST', '/api/v1/sessions', { ide: 'vscode', r: 7 })).status, 400)
  })

  await t.test('the command line lists the same versions', async (t) => {
    const paths = `python.paths=["${environments}/*"]`
    const settings = ['--set', paths, '--set', `ides.directory="${TEST_CACHE}/ides"`]
    const listed = await new TestCli(atelier).json<VersionList>('versions', ...settings)
    t.strictSame(listed.items, await list())
  })

  await t.test('atelier job submit works in a terminal, which is a login shell', async (t) => {
    const job = await jobFromSession(t, user)
    const terminal = await openTerminal(user, lab)
    terminal.type(job.line)
    await job.check(lab)
    terminal.close()
  })

  const variable = async (name: string) =>
    (await python.run(`import os; print(os.environ["${name}"])`)).trim()
  const token = await variable('ATELIER_TOKEN')
  const ask = async (method: string, path: string, bearer = token) => {
    const headers = { authorization: `Bearer ${bearer}`, 'content-type': 'application/json' }
    const body =
      method === 'GET' ? {} : { body: method === 'PUT' ? '{"until":null}' : '{"ide":"vscode"}' }
    const response = await fetch(`${atelier.address}/api/v1${path}`, { method, headers, ...body })
    return response.status
  }

  await t.test(
    'the token of a session only allows reading, running jobs and keeping it',
    async (t) => {
      t.equal(await variable('ATELIER_ADDRESS'), atelier.address)
      t.equal(await ask('GET', '/sessions'), 200)
      t.equal(await ask('GET', '/jobs'), 200)
      t.equal(await ask('GET', '/jobs?user=*'), 403, 'only jobs of its own user')
      t.equal(await ask('POST', '/sessions'), 403)
      t.equal(await ask('DELETE', `/sessions/${lab.id}`), 403)
      t.equal(await ask('GET', '/tokens'), 403)
      t.equal(await ask('PUT', `/sessions/${lab.id}/keep`), 200)
      t.equal(await ask('PUT', '/sessions/another/keep'), 403)
      const wrong = `${token.slice(0, -2)}${token.endsWith('AA') ? 'BA' : 'AA'}`
      t.equal(await ask('GET', '/jobs', wrong), 401)
      await atelier.kill('node')
      await until(async () => (await ask('GET', '/jobs').catch(() => 0)) === 200)
      t.pass('the token is still valid after a restart of the node')
      const output = await user.fetch(`/api/v1/sessions/${lab.id}/output`)
      const reader = output.body?.getReader()
      const log = Buffer.from((await reader?.read())?.value ?? []).toString()
      await reader?.cancel()
      const environment = { ATELIER_ADDRESS: atelier.address, ATELIER_TOKEN: token }
      const logs = await new TestCli({ environment }).run('session', 'logs', lab.id)
      t.match(logs, { code: 0, stdout: /atelier: Using Python/ })
      t.notMatch(log, token, 'the output does not contain the token')
    },
  )

  await t.test('a program in a terminal or a busy kernel keeps the session active', async (t) => {
    await configure('[sessions]\nidle_after_seconds = 1\nstop_idle_after_seconds = 0\n')
    const unused = await user.start('rstudio')
    /** Returns the state of the session after another session has had the time to become active and idle. */
    const afterAWhile = async () => {
      await user.fetch(unused.url)
      await user.untilState(unused.id, 'Active')
      await user.untilState(unused.id, 'Idle')
      return (await user.session(lab.id)).state
    }
    const terminal = await openTerminal(user, lab)
    terminal.type('sleep 2718')
    const sleeping = await until(async () => {
      const pids = await jobProcesses(atelier.directory)
      return pids.find((pid) => commandOf(pid) === 'sleep 2718')
    })
    terminal.close()
    t.equal(await afterAWhile(), 'Active')
    process.kill(sleeping)
    await user.untilState(lab.id, 'Idle')

    await python.send('import time; time.sleep(1000)')
    t.equal(await afterAWhile(), 'Active')
    await user.request('DELETE', `/api/v1/sessions/${unused.id}?force=true`)
  })

  await t.test('only the maximum age stops a session that computes', async (t) => {
    const sessions = (age: number) =>
      `[sessions]\nidle_after_seconds = 1\nstop_idle_after_seconds = 1\nmaximum_age_seconds = ${age}\n`
    await configure(sessions(3600))
    const now = await until(async () => {
      const session = await user.session(lab.id)
      return session.stopsFor !== null && session
    })
    t.match(now, { state: 'Active', stopsFor: 'age' }, 'the session shows why it will stop')
    t.ok(Date.parse(now.stopsAt ?? '') > Date.now(), 'the session will stop in the future')
    await configure(sessions(2))
    const { reason } = await user.untilState(lab.id, 'Stopped')
    t.equal(reason, 'Stopped because it reached the maximum age of 2 seconds.')
    t.equal(await ask('GET', '/jobs'), 401, 'the token expires with the session')
    await user.request('DELETE', `/api/v1/sessions/${lab.id}`)
    await configure('')
  })
})

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').join(' ').trim()
  } catch {
    return ''
  }
}
