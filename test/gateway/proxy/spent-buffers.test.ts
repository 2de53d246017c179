import { GCProfiler } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { noteSpent } from '../../../src/gateway/proxy/spent-buffers.ts'

t.test('this version of Node collects the young generation during a transfer', async (t) => {
  const piece = Buffer.alloc(1024 * 1024)
  const profiler = new GCProfiler()
  profiler.start()
  for (let count = 0; count < 64; count++) noteSpent(piece)
  const minor = profiler.stop().statistics.filter(({ gcType }) => /Scavenge|Minor/.test(gcType))
  t.ok(minor.length >= 4, `${minor.length} collections for 64 MiB`)
  t.equal(runInNewContext('typeof gc'), 'undefined', 'other contexts do not get the collector')
})
