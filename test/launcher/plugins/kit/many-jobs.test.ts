import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import t from 'tap'
import { jobsResponse, Subscribers } from '../../../../src/launcher/plugins/kit/responses.ts'
import type { JobRecord } from '../../../../src/launcher/plugins/kit/job-record.ts'
import { readTcpTables } from '../../../../src/launcher/plugins/kit/processes.ts'
import { parseListeners, readListeners } from '../../../../src/launcher/plugins/kit/served-ports.ts'
import { STATE_FIELDS } from '../../../../src/launcher/service/job.ts'

t.test('a list of states never serialises the scripts of the jobs', async (t) => {
  let serialised = 0
  const args = { toJSON: () => (serialised++, ['x'.repeat(30_000)]) }
  const record = { id: 'j', status: 'Running', details: { args } } as unknown as JobRecord
  const records = Array.from({ length: 1000 }, () => record)
  JSON.stringify(jobsResponse(records, 'Local', STATE_FIELDS))
  t.equal(serialised, 0)
  t.notMatch(JSON.stringify(jobsResponse(records, 'Local', [])), 'args', 'too large for a message')
  t.ok(serialised < 100, 'and it stops measuring them at the limit')
})

t.test('each job has its own streams and those about all jobs', async (t) => {
  const subscribers = new Subscribers()
  const streams = [
    ['a', '*'],
    ['b', '*'],
    ['*', 'ada'],
    ['*', 'bob'],
    ['a', 'ada'],
  ] as const
  streams.forEach(([jobId, username], requestId) => subscribers.add({ requestId, jobId, username }))
  const about = (id: string) =>
    subscribers.sequences({ id, user: 'ada' }).map(({ requestId }) => requestId)
  t.strictSame(about('a'), [2, 0, 4])
  subscribers.deleteJob('a')
  subscribers.delete(2)
  t.strictSame([about('a'), about('b')], [[], [1]])
})

t.test('the search for listening sockets does not read the connections', async (t) => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const client = connect(port, '127.0.0.1')
  t.teardown(() => void server.close(void client.end()))
  await once(client, 'connect')
  const tables = readTcpTables()
  t.equal(tables.match(/^ *\d+: /gm)?.length, parseListeners(tables).length)
  t.ok(readListeners(readTcpTables).some((listener) => listener.port === port))
})
