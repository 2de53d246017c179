import { once } from 'node:events'
import t from 'tap'
import type { JobSpec } from '../../src/launcher/service/job.ts'
import { collectPrinted, runAsBy } from '../../src/sessions/run-as.ts'
import { job } from '../fixtures/sessions/session.ts'

/** Returns a runner whose scripts print a line to each stream, and then fail with `failure`. */
function stage(failure?: Error) {
  const submitted: [spec: JobSpec, key: string][] = []
  const controlled: string[] = []
  const runAs = runAsBy(
    {
      launcher: {
        submit: async (spec, key) => {
          submitted.push([spec, key])
          return job()
        },
        async *output() {
          yield { type: 'stdout', output: 'one ' } as const
          yield { type: 'stderr', output: 'a warning of the profile' } as const
          yield { type: 'stdout', output: 'two' } as const
          if (failure) throw failure
        },
        get: async () => job(),
        control: async (id, operation) => {
          controlled.push(`${operation} ${id}`)
          throw new Error('the Launcher has stopped')
        },
      },
      homeOf: async (user) => `/home/${user}`,
      cluster: 'Local',
    },
    { name: 'versions' },
  )
  return { runAs, submitted, controlled }
}

/** Prints a line, and then hangs until the time limit. */
async function* hanging(over: AbortSignal) {
  yield 'so far'
  // The timer of the signal does not keep the process alive.
  const alive = setInterval(() => {}, 1000)
  if (!over.aborted) await once(over, 'abort')
  clearInterval(alive)
  over.throwIfAborted()
}

t.test(
  'a script runs as the user in the home, and its standard output is the result',
  async (t) => {
    const { runAs, submitted } = stage()
    t.equal(await runAs('ann', 'echo "$A"', { A: 'b' }), 'one two')
    t.strictSame(submitted[0]?.[0], {
      user: 'ann',
      cluster: 'Local',
      name: 'versions',
      exe: '/bin/sh',
      args: ['-c', 'echo "$A"'],
      environment: { A: 'b' },
      workingDirectory: '/home/ann',
      tags: ['atelier-versions'],
    })
    await runAs('ann', 'echo "$A"', { A: 'b' })
    t.not(submitted[1]?.[1], submitted[0]?.[1], 'a second run is another job')
  },
)

t.test('the job of a script is killed if its output cannot be read', async (t) => {
  const { runAs, controlled } = stage(new Error('no output'))
  await t.rejects(runAs('ann', 'sleep 1000'), { message: 'no output' })
  t.strictSame(controlled, ['kill job-1'])
})

t.test('after the time limit, the output so far counts only if the caller wants it', async (t) => {
  await t.rejects(collectPrinted({ name: 'x', limit: 1 }, hanging), { name: 'TimeoutError' })
  t.equal(await collectPrinted({ name: 'x', limit: 1, partial: true }, hanging), 'so far')
  const failing = async function* () {
    yield 'so far'
    throw new Error('no output')
  }
  await t.rejects(collectPrinted({ name: 'x', partial: true }, failing), { message: 'no output' })
})

t.test('stops reading a script that prints more than a megabyte', async (t) => {
  async function* read() {
    for (let chunk = 0; chunk < 100; chunk++) yield 'y'.repeat(65_536)
  }
  t.equal((await collectPrinted({ name: 'x' }, read)).length, 17 * 65_536)
  const all = await collectPrinted({ name: 'x', maxLength: 10_000_000 }, read)
  t.equal(all.length, 100 * 65_536, 'unless its kind allows more')
})
