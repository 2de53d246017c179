import { readFile } from 'node:fs/promises'
import t from 'tap'
import { signIn, type ApiUser, type SessionResponse } from '../fixtures/api.ts'
import { jobProcesses, startTestAtelier, type ProcessName } from '../fixtures/atelier.ts'
import { openKernel, startKernel, type Kernel } from '../fixtures/sessions/kernel.ts'
import { until } from '../fixtures/until.ts'

/** Counts until the test creates a file, so that the kernel is busy while a process is killed. */
const COMPUTE = `
import os, time
count = 0
while not os.path.exists('finish-' + tag):
    time.sleep(0.02)
    count += 1
result = 6 * 7
`

t.test(
  'sessions survive kill -9 of each Atelier process while a kernel is computing',
  async (t) => {
    const atelier = await startTestAtelier(t)
    const user = await signIn(atelier.signInLink)
    const session = await user.start('jupyterlab')
    const kernel = await startKernel(user, session.url)
    const pid = await kernel.run('import os; print(os.getpid())')

    for (const name of ['node', 'launcher', 'plugin', 'postgres'] as const) {
      await t.test(`kill -9 of the ${name}`, async (t) => {
        await compute(kernel, name)
        await atelier.kill(name)
        await untilServing(user, session)
        t.equal(await finish(user, session, kernel, name), '42\n')
        t.equal(await kernel.run('print(os.getpid())'), pid, 'in the same kernel')
        await untilReady(user)
      })
    }

    await t.test('kill -9 of all of them at once', async (t) => {
      await compute(kernel, 'all')
      const names: ProcessName[] = ['plugin', 'launcher', 'node', 'postgres']
      for (const each of await Promise.all(names.map((name) => atelier.pid(name)))) {
        process.kill(each, 'SIGKILL')
      }
      await untilReady(user)
      await untilServing(user, session)
      t.equal(await finish(user, session, kernel, 'all'), '42\n')
      t.equal((await user.session(session.id)).state, 'Active')
      t.equal(await kernel.run('print(os.getpid())'), pid, 'in the same kernel')
    })

    await t.test('kill -9 of the atelier start process, and a new start', async (t) => {
      await compute(kernel, 'start')
      await atelier.killStart()
      await atelier.restart()
      const again = await signIn(atelier.signInLink)
      const found = await again.untilState(session.id, 'Active')
      t.equal(found.id, session.id)
      const same = openKernel(again, session.url, kernel.id)
      t.equal(await finish(again, session, same, 'start'), '42\n')
      t.equal(await same.run('print(os.getpid())'), pid, 'in the same kernel')
    })

    await t.test('a clean shutdown and a new start', async (t) => {
      t.equal(await atelier.stop(), 0)
      t.match(atelier.output(), /Sessions keep running/)
      await atelier.restart()
      const again = await signIn(atelier.signInLink)
      await again.untilState(session.id, 'Active')
      const same = openKernel(again, session.url, kernel.id)
      t.equal(await same.run('print(os.getpid())'), pid)
      t.equal(await serversOf(atelier.directory), 1, 'the session runs once')

      await again.request('DELETE', `/api/v1/sessions/${session.id}`)
      await again.untilState(session.id, 'Stopped')
      await until(async () => (await jobProcesses(atelier.directory)).length === 0)
    })
  },
)

/** Counts the JupyterLab servers of this data directory, without their helper processes. */
async function serversOf(directory: string): Promise<number> {
  const commands = (await jobProcesses(directory)).map((pid) =>
    readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => ''),
  )
  return (await Promise.all(commands)).filter((command) => /jupyter-lab\0/.test(command)).length
}

async function compute(kernel: Kernel, tag: string): Promise<void> {
  await kernel.run(`tag = '${tag}${process.pid}'`)
  await kernel.send(COMPUTE)
}

async function finish(
  user: ApiUser,
  { url }: SessionResponse,
  kernel: Kernel,
  tag: string,
): Promise<string> {
  const body = { type: 'file', format: 'text', content: '' }
  const file = `${url}api/contents/finish-${tag}${process.pid}`
  const { status } = await user.request('PUT', file, body)
  if (status !== 201) throw new Error(`PUT api/contents: ${status}`)
  const printed = await kernel.run('print(result)')
  await user.request('DELETE', file)
  return printed
}

/** Waits until the session responds through Atelier. */
function untilServing(user: ApiUser, { url }: SessionResponse): Promise<true> {
  return until(() =>
    user.fetch(`${url}api/status`).then(
      ({ status }) => status === 200,
      () => false,
    ),
  )
}

async function untilReady(user: ApiUser): Promise<void> {
  await until(() =>
    user.fetch('/ready').then(
      ({ ok }) => ok,
      () => false,
    ),
  )
}
