import { renameSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { jobNow } from '../../fixtures/jobs/jobs.ts'
import { Workbench } from '../../fixtures/jobs/same-job-workbench.ts'
import { until } from '../../fixtures/until.ts'
import {
  allowLoopbackRegistries,
  imageCommand,
  smallImage,
  startRegistry,
  storedOn,
} from './image-site.ts'

await allowLoopbackRegistries(t)
const registry = await startRegistry(t)
const account = await makeAccount(t)
const cluster = await startTestCluster(t, { nodes: 1, account: account.name })
const [first] = cluster.nodes
if (first === undefined) throw new Error('the node is missing')
const signIn = async () =>
  new Workbench({
    user: await cluster.signIn(first),
    account,
    group: '',
    target: { keepsOrder: true },
  })
let bench = await signIn()

const IN_IMAGE = { options: { image: 'tools' } }
const VERSION = '#!/bin/sh\ncat /version'
const publish = async (version: string) =>
  registry.push(await smallImage(t, version), 'tools:latest')
const one = await publish('one')
let ended: JobJson

await t.test('an administrator adds an image, and a job records its digest', async (t) => {
  const added = await imageCommand(first, 'add', 'tools', one.source)
  t.match(added, { code: 0, stdout: `tools  ${one.digest}\n` })
  t.match((await imageCommand(first, 'add', 'tools', one.source)).stderr, 'has this name already')
  t.match((await imageCommand(first, 'list')).stdout, /^tools +sha256:\w{12} .* 1 of 1 +docker:/m)
  const { job, output } = await bench.run('version.sh', VERSION, IN_IMAGE)
  t.strictSame([job.exitCode, job.imageDigest, output], [0, one.digest, 'one'])
  ended = job
})

await t.test(
  'a request for an unknown image, or for a Python of the server, is refused',
  async (t) => {
    const script = bench.write('refused.sh', VERSION)
    const refusal = async (more: object) =>
      JSON.stringify((await bench.user.request('POST', '/api/v1/jobs', { script, ...more })).body)
    t.match(await refusal({ options: { image: 'other' } }), 'Available: tools.')
    t.match(
      await refusal({ ...IN_IMAGE, python: '/usr/bin/python3' }),
      'an image has its own Python',
    )
  },
)

await t.test(
  'a moved tag changes nothing until the update, also on a node that joins',
  async (t) => {
    const two = await publish('two')
    const second = await cluster.add('node-2')
    await second.revive()
    await until(() => storedOn(second).includes(one.digest))
    t.equal((await bench.run('version.sh', VERSION, IN_IMAGE)).output, 'one')

    t.match(await imageCommand(second, 'update', 'tools'), {
      code: 0,
      stdout: `tools  ${two.digest}\n`,
    })
    for (const node of [first, second])
      t.strictSame(storedOn(node), [one.digest, two.digest].toSorted())
    await second.stop()
  },
)

await t.test('"Run again" takes the current version, or keeps the digest', async (t) => {
  const again = async (query: string) => {
    const { body } = await bench.user.request<JobJson>(
      'POST',
      `/api/v1/jobs/${ended.id}/run-again${query}`,
    )
    return (await bench.result(body)).output
  }
  t.strictSame([await again(''), await again('?sameImage=true')], ['two', 'one'])
})

await t.test(
  "a Python script does not run the server's Python in an image that has none",
  async (t) => {
    const { job, output } = await bench.run('borrowed.py', 'print("ran")', IN_IMAGE)
    t.equal(job.exitCode, 127)
    t.match(output, 'There is no Python')
  },
)

await t.test('a schedule runs in the current version', async (t) => {
  const request = { script: bench.write('nightly.sh', VERSION), ...IN_IMAGE }
  const body = { cron: '0 3 1 1 *', timeZone: 'UTC', request }
  const { body: schedule } = await bench.user.request<{ id: string }>(
    'POST',
    '/api/v1/schedules',
    body,
  )
  const { body: job } = await bench.user.request<JobJson>(
    'POST',
    `/api/v1/schedules/${schedule.id}/run`,
  )
  t.equal((await bench.result(job)).output, 'two')
})

await t.test(
  'a job survives the removal of its image, and a restart of Launcher and node',
  async (t) => {
    const script = `#!/bin/sh\necho up; until [ -e gate ]; do sleep 0.2; done; cat /version; exit 7`
    const running = await bench.submit('held.sh', script, IN_IMAGE)
    await until(async () => (await bench.output(running)) === 'up\n')
    t.match(await imageCommand(first, 'remove', 'tools'), {
      code: 0,
      stdout: new RegExp(
        `^tools  removed\\nThese schedules .*\\nID .*\\n\\w+ +${account.name} .*\\n$`,
      ),
    })
    await until(() => storedOn(first).length === 1)
    await first.kill()
    await first.change(BUILT_PROGRAM)
    bench = await signIn()
    t.strictSame(storedOn(first), [running.imageDigest], 'only the version in use stays')
    bench.write('gate', '')
    const { job, output } = await bench.result(running)
    t.strictSame([job.exitCode, output], [7, 'up\ntwo'])
    await until(() => storedOn(first).length === 0)
  },
)

await t.test('work waits with a reason while its node lacks the image', async (t) => {
  const three = await publish('three')
  const layers = join(registry.storage, 'docker/registry/v2/repositories/tools/_layers')
  renameSync(layers, `${layers}.away`)
  t.match(await imageCommand(first, 'add', 'tools', three.source), {
    code: 1,
    stderr: /node-1 cannot fetch tools\. skopeo failed: /,
  })
  const waiting = await bench.submit('version.sh', VERSION, IN_IMAGE)
  const reason =
    /^Waiting until the server node-1 has fetched the image tools\. Its last attempt has failed/
  await until(async () => reason.test((await jobNow(bench.user, waiting.id)).reason ?? ''))
  t.equal((await bench.run('plain.sh', 'echo plain')).output, 'plain\n', 'other jobs pass it')
  renameSync(`${layers}.away`, layers)
  t.equal((await bench.result(waiting)).output, 'three')
})

await t.test('the audit log has each change of an image', async (t) => {
  const entries = await auditEntries(bench.user, { action: 'admin.request' }, 5)
  t.strictSame(
    entries.map(({ details }) =>
      [details['operation'], details['name'], details['result']].join(' '),
    ),
    [
      'addImage tools 201',
      'addImage  IMAGE_EXISTS',
      'updateImage tools 200',
      'removeImage tools 204',
      'addImage tools 201',
    ],
  )
})
