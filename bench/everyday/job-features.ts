import { equal, ok } from 'node:assert/strict'
import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Feature } from './feature.ts'
import type { User } from './user.ts'

const POLL_MS = 300

/** Submits a script, waits until the node has all its output, and returns the job's id. */
async function runJob(user: User, text: string): Promise<string> {
  const script = join(user.home, 'job.sh')
  writeFileSync(script, text)
  const { id } = await user.call<{ id: string }>('POST', '/jobs', { script })
  for (;;) {
    await delay(POLL_MS)
    const { state, exitCode } = await user.call<{ state: string; exitCode: number | null }>(
      'GET',
      `/jobs/${id}`,
    )
    if (state === 'Pending' || state === 'Running') continue
    equal(exitCode, 0)
    if ((await user.call<{ complete: boolean }>('GET', `/jobs/${id}/lines?count=1`)).complete)
      return id
  }
}

async function repeat(count: number, work: () => Promise<unknown>): Promise<void> {
  for (let n = 0; n < count; n++) await work()
}

export const JOB_FEATURES: readonly Feature[] = [
  {
    name: 'job',
    size: 1,
    unit: 'trivial',
    plainTool: 'processor time of an empty Node program for each',
    comparesProcessor: true,
    async prepare(site, _inputs, size) {
      const user = await site.newUser()
      return {
        plain: { run: () => repeat(size, () => user.run(process.execPath, '-e', '')) },
        API: { run: () => repeat(size, () => runJob(user, 'true')) },
        command: {
          run: () => repeat(size, () => user.command('job', 'submit', '--follow', 'job.sh')),
        },
      }
    },
  },
  ...(['job', 'session'] as const).map((kind): Feature => ({
    name: `${kind}-list`,
    size: kind === 'job' ? 100 : 2,
    unit: `${kind}s`,
    plainTool: 'an empty Node program',
    targets: { command: 3 },
    async prepare(site, inputs, size) {
      const user = await site.newUser()
      const { user: name } = await user.call<{ user: string }>('GET', '/me')
      if (kind === 'session')
        await repeat(size, () =>
          user.call('POST', '/sessions', { ide: 'jupyterlab', name: `work ${inputs.word()}` }),
        )
      else
        await site.database.query(
          `insert into atelier.jobs (id, user_name, name, kind, script, node, state, started_at, ended_at, exit_code)
           select $1 || n, $2, 'work ' || n, 'shell', '/job.sh', 'gone', 'Finished', now(), now(), 0 from generate_series(1, $3::int) as n`,
          [inputs.word(), name, size],
        )
      return {
        plain: { run: () => user.run(process.execPath, '-e', '') },
        API: { run: () => user.curl(`/${kind}s`) },
        command: { run: async () => ok((await user.command(kind, 'list')) > 150) },
        page: {
          run: async () =>
            (await user.open(kind === 'job' ? '/jobs' : '/'))
              .getByText(/^work /)
              .first()
              .waitFor(),
        },
      }
    },
  })),
  ...(['logs', 'search-output'] as const).map((name): Feature => ({
    name,
    size: 100_000,
    unit: 'lines',
    plainTool: name === 'logs' ? 'cat' : 'grep -i',
    targets: name === 'logs' ? { command: 5 } : {},
    async prepare(site, inputs, size) {
      const user = await site.newUser()
      const path = join(user.home, 'log')
      writeFileSync(path, `${inputs.lines(size)}The end\n`)
      const [empty, id] = [await runJob(user, 'true'), await runJob(user, 'cat log')]
      const requireAll = (bytes: number) => ok(bytes >= statSync(path).size)
      if (name === 'logs')
        return {
          plain: { run: () => user.run('cat', 'log') },
          API: { run: () => user.curl(`/jobs/${id}/output`).then(requireAll) },
          command: {
            run: () => user.command('job', 'logs', id).then(requireAll),
            start: () => user.command('job', 'logs', empty),
          },
          page: {
            run: async () =>
              (await user.open(`/jobs/${id}`)).getByText('The end').first().waitFor(),
          },
        }
      const search = async (from: number | null): Promise<void> => {
        ok(from !== null, 'the line was not found')
        const { matches, next } = await user.call<{ matches: unknown[]; next: number | null }>(
          'GET',
          `/jobs/${id}/search?text=the+end&from=${from}`,
        )
        if (matches.length === 0) await search(next)
      }
      return {
        plain: { run: () => user.run('grep', '-in', 'the end', 'log') },
        API: { run: () => search(0) },
      }
    },
  })),
]
