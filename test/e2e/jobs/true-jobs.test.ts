import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { jobCluster } from '../../fixtures/jobs/job-cluster.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { until } from '../../fixtures/until.ts'

const { one, two, scripts, at } = await jobCluster()
const user = at(one)
const created = await user.request<{ token: string }>('POST', '/api/v1/tokens', {
  name: 'true jobs',
  scopes: ['read', 'jobs'],
  expiresInDays: 1,
})
const cli = new TestCli({
  environment: {
    ATELIER_TOKEN: created.body.token,
    get ATELIER_ADDRESS() {
      return one.address
    },
  },
})
const idsOf = async (...flags: string[]) =>
  (await cli.json<{ items: JobJson[] }>('job', 'list', ...flags)).items.map(({ id }) => id)

t.test('each output has exactly the bytes that the program wrote to it', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', ',', '\n', '\r', 'é', '😀'), maxLength: 9 })
  const write = fc.tuple(fc.constantFrom(1, 2), text)
  const script = join(scripts.directory, 'mixed.py')
  await fc.assert(
    fc.property(fc.array(write, { minLength: 500, maxLength: 3000 }), async (writes) => {
      const program = `import os\nfor out, text in ${JSON.stringify(writes)}: os.write(out, text.encode())\n`
      await writeFile(script, program)
      const { code, stdout, stderr } = await cli.run('job', 'submit', '--follow', script)
      const written = (out: number) =>
        writes.flatMap((each) => (each[0] === out ? each[1] : [])).join('')
      assert.equal(stdout, written(1))
      assert.equal(stderr.replace(/^atelier: Submitted job \w+\.\n/, ''), written(2))
      assert.equal(code, 0)
    }),
    { numRuns: runs(2), endOnFailure: true },
  )
})

t.test('output that is no text arrives as it does by hand', async (t) => {
  const program = `import os, random
random.seed(1)
for _ in range(300): os.write(random.choice([1, 2]), random.randbytes(random.randrange(2000)))
os.write(1, b"caf\\xe9")`
  const script = join(scripts.directory, 'binary.py')
  await writeFile(script, program)
  const byHand = await execa('python3', [script], { encoding: 'hex', stripFinalNewline: false })
  const id = (await cli.run('job', 'submit', '--id-only', script)).stdout.trim()
  const { stdout, stderr } = await cli.runAs('hex', 'job', 'logs', '--follow', id)
  t.ok(stdout === byHand.stdout, 'stdout is the same')
  t.ok(stderr === byHand.stderr, 'stderr is the same')
  const { body } = await user.request('GET', `/api/v1/jobs/${id}/search?text=caf%C3%A9`)
  t.match(JSON.stringify(body), /café/, 'pages show such bytes as Windows-1252')
})

t.test('a script gets the options that atelier has too, or the command refuses', async (t) => {
  const script = await scripts.write('words.sh', 'echo "$@"')
  for (const words of [['--config', 'big.yaml'], ['--set', 'lr=0.5'], ['--version']]) {
    t.match(await cli.run('job', 'submit', script, ...words), { stderr: /put -- before/i })
  }
  t.equal(await scripts.runs(script), 0)
  const { stdout } = await cli.run('job', 'submit', '-f', script, '--', '--config', '--version')
  t.equal(stdout, '--config --version\n')
})

t.test('overlapping jobs share a TMPDIR, which the last one removes', async (t) => {
  const first = await scripts.write(
    'first.sh',
    'echo "$TMPDIR" >$0.said; until [ -e $0.go ]; do sleep 0.2; done',
  )
  const second = await scripts.write(
    'second.sh',
    'echo "$TMPDIR" >$0.said; until [ -e $0.go ]; do sleep 0.2; done; ls "$TMPDIR"',
  )
  await user.request('POST', `/api/v1/nodes/${two.name}/drain`)
  t.teardown(() => user.request('POST', `/api/v1/nodes/${two.name}/undrain`))
  const ids = []
  for (const script of [first, second]) {
    ids.push((await submit(user, { script })).id)
    await until(() => scripts.output(script).catch(() => ''))
  }
  const folder = (await scripts.output(first)).trim()
  t.equal(await scripts.output(second), `${folder}\n`)
  await scripts.release(first)
  t.match(await cli.run('job', 'wait', ids[0] ?? ''), { code: 0 })
  await scripts.release(second)
  t.match(await cli.run('job', 'wait', ...ids), { code: 0, stdout: /Finished\n.*Finished\n$/ })
  await until(() => !existsSync(folder))
})

t.test('a job submits the next step, and its token ends with it', async (t) => {
  const next = await scripts.write('next.sh', 'exit 4')
  const script = await scripts.write(
    'step.sh',
    `echo "$ATELIER_TOKEN" >$0.said
atelier job show "$ATELIER_WORKBENCH_JOB_ID" | grep -c Running
echo a | atelier secret set OF_A_JOB 2>&1 | grep -c 'requires the scope'
atelier job wait "$(atelier job submit --id-only ${next})" >/dev/null`,
  )
  t.match(await cli.run('job', 'submit', '-f', script), { code: 4, stdout: /^1\n1\n$/ })
  const audit = await user.request<{ items: object[] }>('GET', '/api/v1/audit?action=job.submitted')
  t.match(JSON.stringify(audit.body.items), /"means": ?"job"/)
  const headers = { authorization: `Bearer ${(await scripts.output(script)).trim()}` }
  await until(async () => (await fetch(`${one.address}/api/v1/jobs`, { headers })).status === 401)
})

t.test('lists follow the words that people read, and say that they have more', async (t) => {
  const failed = await submit(user, { script: await scripts.write('fails.sh', 'exit 3') })
  const killed = await submit(user, { script: await scripts.write('dies.sh', 'kill -KILL $$') })
  await cli.run('job', 'wait', failed.id, killed.id)
  const stopped: string[] = []
  for (const name of ['a.sh', 'b.sh']) {
    const { id } = await submit(user, { script: await scripts.held(name) })
    stopped.push((await untilJob(user, id, { state: 'Running' })).id)
  }
  t.match(await cli.run('job', 'stop', ...stopped, 'no-such-job'), { code: 1, stdout: /^$/ })
  t.match(await cli.run('job', 'stop', ...stopped), { code: 0 })
  await cli.run('job', 'wait', ...stopped)
  t.strictSame(await idsOf('--failed', '--limit', '2'), [killed.id, failed.id])
  t.ok((await idsOf('--state', 'Failed')).includes(failed.id))
  t.strictSame(await idsOf('--state', 'Stopped', '--limit', '2'), stopped.toReversed())
  t.notOk((await idsOf('--state', 'Finished')).some((id) => [failed.id, ...stopped].includes(id)))
  t.match(await cli.run('job', 'list', '--limit', '1', '--json'), {
    stdout: /"hasMore":true/,
    stderr: /--all/,
  })
  t.match(await cli.json('job', 'list', '--all'), { hasMore: false })
})

t.test("a notebook's handler for SIGTERM has the time to write its checkpoint", async (t) => {
  const checkpoint = join(scripts.directory, 'checkpoint')
  const source = `import os, signal, sys, time
def save(*_):
    time.sleep(2.5)
    open("${checkpoint}", "w").write(os.environ["ATELIER_RESULT"])
    sys.exit(0)
signal.signal(signal.SIGTERM, save)
open("${checkpoint}", "w").close()
time.sleep(200)`
  const script = join(scripts.directory, 'save.ipynb')
  const cell = {
    cell_type: 'code',
    id: 'a',
    metadata: {},
    source,
    outputs: [],
    execution_count: null,
  }
  await writeFile(
    script,
    JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [cell] }),
  )
  const { id } = await submit(user, { script })
  await until(() => existsSync(checkpoint))
  await cli.run('job', 'stop', id)
  t.match(await cli.run('job', 'wait', id), { code: 143 })
  t.equal(await readFile(checkpoint, 'utf8'), join(scripts.directory, `save.${id}`))
})
