import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { Client, request } from 'undici'
import type { Job } from '../../../src/launcher/service/job.ts'
import { makeAccount, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { jobCgroups } from '../../fixtures/hosts/cgroups.ts'
import { until } from '../../fixtures/until.ts'
import {
  isRunning,
  shortDirectory,
  spawnLauncher,
  type Fixture,
} from '../../launcher/service/fixtures/launcher-fixture.ts'

const USERS = 10
const IDE = fileURLToPath(new URL('../../fixtures/sessions/plain-ide/ide.mjs', import.meta.url))

t.test('50 sessions survive kills of the Launcher and its plugin', async (t) => {
  const outer = t
  const users: TestAccount[] = []
  for (let each = 0; each < USERS; each++) users.push(await makeAccount(t))
  const directory = shortDirectory(t)
  const sessions = new Sessions({ directory })
  let launcher = await spawnLauncher(t, directory)

  // Each user has one session that keeps running, and one that ends while the Launcher is down.
  const first = await Promise.all(users.map((user) => sessions.start(launcher, user, 'first')))
  const ending = await Promise.all(users.map((user) => sessions.startEnding(launcher, user)))
  const running = [...first]

  for (const victims of ['launcher', 'plugin', 'launcher and plugin'] as const) {
    await t.test(`kill -9 of the ${victims} in the middle of 10 starts`, async (t) => {
      const plugin = launcher.pluginPid()
      const starts = users.map((user) => sessions.start(launcher, user, victims))
      const outcomes = Promise.allSettled(starts)
      await Promise.race(starts)
      if (victims !== 'launcher') process.kill(plugin, 'SIGKILL')
      if (victims !== 'plugin') {
        await launcher.kill()
        // These sessions end while no Launcher is running.
        if (victims === 'launcher') await endAll(sessions, ending)
        launcher = await spawnLauncher(outer, directory)
      }
      const settled = await outcomes
      t.comment(`answered before: ${settled.filter(({ status }) => status === 'fulfilled').length}`)
      const again = users.map((user) => until(() => sessions.tryStart(launcher, user, victims)))
      const started = await Promise.all(again)
      for (const [index, { status, value }] of settled.map(valueOf).entries()) {
        if (status) t.equal(started[index]?.id, value?.id, 'a repeated start returns the same job')
      }
      running.push(...started)
      await sessions.checkAll(t, launcher, running)
    })
  }

  await t.test('sessions that ended without a Launcher have their exit code', async (t) => {
    const ended = await Promise.all(ending.map(({ id }) => launcher.client.get(id)))
    t.same(
      ended.map((job) => [job?.status, job?.exitCode]),
      users.map((_, index) => (index === 9 ? ['Finished', 137] : ['Finished', index + 1])),
    )
  })

  await t.test('stopped sessions leave no sockets, cgroups or processes', async (t) => {
    const jobs = await launcher.client.list([])
    t.equal(jobs.length, 5 * USERS)
    const stop = async (id: string) => {
      // With this many requests at once, a busy Launcher may respond too late.
      await launcher.client.control(id, 'stop').catch(() => undefined)
      return (await launcher.client.get(id).catch(() => undefined))?.status === 'Finished'
    }
    await Promise.all(running.map(({ id }) => until(() => stop(id))))
    const ended = await Promise.all(running.map(({ id }) => launcher.ended(id)))
    t.same([...new Set(ended.map(({ exitCode }) => exitCode))], [0])
    t.same(readdirSync(join(launcher.scratch, 'run')), [])
    // A cgroup whose last process is still exiting is removed later.
    await until(() => jobCgroups(launcher.scratch).length === 0)
    t.same(processesOf(users), [])
  })
})

/** Sessions with fake IDEs. Each session records its start in a file. */
class Sessions {
  readonly #directory: string
  #codes = 0

  constructor({ directory }: { directory: string }) {
    this.#directory = join(directory, 'shared')
    mkdirSync(this.#directory)
    for (const folder of ['.', 'ended', 'starts']) {
      mkdirSync(join(this.#directory, folder), { recursive: true })
      chmodSync(join(this.#directory, folder), 0o777)
    }
    copyFileSync(IDE, join(this.#directory, 'ide.mjs'))
    chmodSync(join(this.#directory, 'ide.mjs'), 0o644)
  }

  start(launcher: Fixture, user: TestAccount, name: string): Promise<Job> {
    return this.#start(launcher, user, name, `exec '${process.execPath}' ide.mjs`)
  }

  /** Like `start`, but returns undefined if the Launcher is unavailable. */
  tryStart(launcher: Fixture, user: TestAccount, name: string): Promise<Job | undefined> {
    return this.start(launcher, user, name).catch(() => undefined)
  }

  /** Starts a session that ends with its own exit code as soon as the file `go` exists. */
  startEnding(launcher: Fixture, user: TestAccount): Promise<Job> {
    const code = ++this.#codes
    const how = code === USERS ? 'kill -KILL $$' : `exit ${code}`
    return this.#start(launcher, user, 'ending', `until [ -e go ]; do sleep 0.1; done; ${how}`)
  }

  /** Ends the sessions of `startEnding`. */
  end(): void {
    writeFileSync(join(this.#directory, 'go'), '')
  }

  /** Checks that each of these sessions responds, and that it still runs in its first process, as its user. */
  async checkAll(t: Test, launcher: Fixture, expected: readonly Job[]): Promise<void> {
    const now = (await launcher.client.list(['ide'])).filter(({ status }) => status === 'Running')
    t.same(
      new Set(now.map(({ id, pid }) => `${id} ${pid}`)),
      new Set(expected.map(({ id, pid }) => `${id} ${pid}`)),
      `all ${expected.length} sessions still run, each exactly once`,
    )
    t.equal(now.length, expected.length)
    for (const job of now) {
      const { socket } = await launcher.client.network(job.id)
      const told = await until(() => ask(socket ?? '').catch(() => undefined))
      const [start, ...more] = readFileSync(this.#note(job), 'utf8').trim().split('\n')
      t.same([start, more], [`${told.pid} ${job.user}`, []], 'started once, as its user')
    }
  }

  #start(launcher: Fixture, user: TestAccount, name: string, command: string): Promise<Job> {
    const key = `${user.name}.${name.replaceAll(' ', '-')}`
    const tags = [name === 'ending' ? 'ending' : 'ide', `note:${key}`]
    const note = `echo "$$ $(id -un)" >> '${join(this.#directory, 'starts', key)}'`
    const script = `${note}; cd '${this.#directory}'; ${command}`
    const place = { workingDirectory: user.home, environment: {} }
    const job = { user: user.name, name, exe: '/bin/sh', args: ['-c', script], tags, ...place }
    return launcher.client.submit(job, key)
  }

  #note({ tags }: Job): string {
    const note = tags.find((tag) => tag.startsWith('note:')) ?? ''
    return join(this.#directory, 'starts', note.slice('note:'.length))
  }
}

async function ask(socketPath: string): Promise<{ pid: number }> {
  const client = new Client('http://ide', { socketPath })
  try {
    const { body } = await request('http://ide/api/told', { dispatcher: client })
    return (await body.json()) as { pid: number }
  } finally {
    await client.close()
  }
}

/** Ends the jobs and waits until their main processes have exited. */
async function endAll(sessions: Sessions, jobs: readonly Job[]): Promise<void> {
  sessions.end()
  await until(() => jobs.every(({ pid }) => !isRunning(pid ?? 0)))
}

function valueOf(settled: PromiseSettledResult<Job>): { status: boolean; value?: Job } {
  return settled.status === 'fulfilled' ? { status: true, value: settled.value } : { status: false }
}

function processesOf(users: readonly TestAccount[]): string[] {
  const uids = new Set(users.map(({ uid }) => uid))
  return readdirSync('/proc').filter((name) => {
    if (!/^\d+$/.test(name)) return false
    try {
      const [, uid] = /^Uid:\s+(\d+)/m.exec(readFileSync(`/proc/${name}/status`, 'utf8')) ?? []
      return uids.has(Number(uid)) && isRunning(Number(name))
    } catch {
      return false
    }
  })
}
