import t, { type Test } from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { jobCluster } from '../../fixtures/jobs/job-cluster.ts'
import { followToEnd, keepsOutputWhole } from '../../fixtures/jobs/job-output.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const MIB = 1_048_576
const { cluster, one, two, scripts, at } = await jobCluster()

/** Drains this node until the test ends, so that new jobs run on the other node. */
async function close(t: Test, node: TestNode): Promise<void> {
  const path = `/api/v1/nodes/${node.name}`
  // On a busy machine, a node that has just returned may respond with 503.
  await until(async () => (await at(node).request('POST', `${path}/drain`)).status === 200)
  t.teardown(() => at(node).request('POST', `${path}/undrain`))
}

t.test('a node reads job output and usage from the node that stores them', async (t) => {
  await close(t, one)
  const there = at(one)
  const user = at(two)
  const script = await scripts.write(
    'say.sh',
    `echo one; echo 'zwei Äpfel' >&2; head -c 20000 /dev/zero | tr '\\0' x; echo; echo last`,
  )
  const job = await submit(user, { script, name: '../Größe "1"\n' })
  await untilJob(there, job.id, { state: 'Finished' })
  const path = `/api/v1/jobs/${job.id}`
  await readsAll(t, there, path)

  const answer = await there.fetch(`${path}/output?download=true&from=4`)
  t.equal(answer.headers.get('content-disposition'), `attachment; filename="Gro-e-1-${job.id}.txt"`)
  const whole = Buffer.from(await (await there.fetch(`${path}/output`)).arrayBuffer())
  t.equal(await answer.text(), whole.subarray(4).toString())
  t.match(await there.request('GET', '/api/v1/jobs/nosuchjob000/lines'), {
    status: 404,
    body: { error: { code: 'JOB_NOT_FOUND' } },
  })

  const held = await scripts.held('held.sh')
  const used = await submit(user, { script: held })
  await until(async () => {
    const { body } = await there.request<{ samples: unknown[] }>(
      'GET',
      `/api/v1/jobs/${used.id}/usage`,
    )
    return body.samples.length > 0
  })
  await scripts.release(held)
  const { cpuSeconds, peakMemoryBytes } = await untilJob(user, used.id, { state: 'Finished' })
  t.ok(
    cpuSeconds !== null && (peakMemoryBytes ?? 0) > 0,
    `${cpuSeconds} s, ${peakMemoryBytes} bytes`,
  )

  const long = await scripts.write('long.sh', `seq 300000`)
  const longer = await submit(user, { script: long })
  const ended = await untilJob(user, longer.id, { state: 'Finished' })
  const kept = await (await user.fetch(`/api/v1/jobs/${longer.id}/output`)).text()
  t.match(kept, /^1\n2\n3\n/)
  t.match(kept, /has reached 1 MiB \(jobs\.output_limit_mib\)[^\n]*…\]\n\d+\n/)
  t.match(kept, /\n299999\n300000\n$/)
  t.equal(ended.outputBytes, Buffer.byteLength(kept))
  t.ok(kept.length < 1.25 * MIB + 300)

  await two.die()
  t.teardown(() => two.revive())
  const refused = await until(async () => {
    const told = await there.request<{ error: { code: string; message: string } }>(
      'GET',
      `${path}/lines`,
    )
    return told.status === 503 ? told : undefined
  })
  t.match(refused.body.error, {
    code: 'NODE_UNREACHABLE',
    message: /stores the output of this job/,
  })
  t.match(await there.request('GET', path), { status: 200 }, 'the job itself is still available')
})

t.test('job output stays complete and live if the node is killed', async (t) => {
  await close(t, two)
  t.teardown(() => one.revive())
  const parts = { cluster, user: at(one), scripts }
  await keepsOutputWhole(t, parts, { lines: 16_000, killedAt: [0.3] })
})

async function readsAll(t: Tap, user: ApiUser, path: string): Promise<void> {
  interface Lines {
    readonly lines: readonly { readonly text: string; readonly type: string }[]
    readonly total: number
    readonly complete: boolean
  }
  // The node of the job may learn slightly later than other nodes that the job has ended.
  const body = await until(async () => {
    const told = (await user.request<Lines>('GET', `${path}/lines`)).body
    return told.complete ? told : undefined
  })
  t.equal(body.total, 6)
  t.ok(body.lines.some(({ text, type }) => text === 'zwei Äpfel' && type === 'stderr'))
  t.ok(body.lines.some(({ text, type }) => text === 'last' && type === 'stdout'))
  const found = await user.request('GET', `${path}/search?text=${encodeURIComponent('ÄPFEL')}`)
  t.match(found.body, strictly({ matches: [{ text: 'zwei Äpfel' }], next: null }))
  const none = await user.request(
    'GET',
    `${path}/search?case=true&text=${encodeURIComponent('ÄPFEL')}`,
  )
  t.match(none.body, strictly({ matches: [], next: null }))
  let text = ''
  await followToEnd(
    () => user,
    path.split('/').at(-1) ?? '',
    (piece) => (text += piece),
  )
  const whole = await (await user.fetch(`${path}/output`)).text()
  t.equal(text, whole)
  t.match(await user.request('GET', `${path}/usage`), { status: 200 })
}

type Tap = Pick<typeof t, 'match' | 'ok' | 'equal'>
