// Loaded into each node, Launcher and plugin with --import. Answers each connection with a reading of its process.
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { parseStat } from '../../src/system/proc-stat.ts'
import { probeAddress, type ProcessReading } from './process-reading.ts'

const RESOLUTION_MS = 20

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void
const delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
delays.enable()

createServer((socket) => {
  socket.once('data', (question) => {
    if (question.toString() === 'collect') collectGarbage()
    const { rss, heapUsed, external } = process.memoryUsage()
    const reading: ProcessReading = {
      cpuMs: 10 * (parseStat(readFileSync('/proc/self/stat', 'latin1'))?.cpuTicks ?? NaN),
      residentBytes: rss,
      heapBytes: heapUsed + external,
      descriptors: readdirSync('/proc/self/fd').length,
      delayMs: Math.max(0, delays.percentile(99) / 1e6 - RESOLUTION_MS),
    }
    delays.reset()
    socket.end(JSON.stringify(reading))
  })
})
  .listen(probeAddress(process.env['BENCH_SERVER'] ?? '', process.argv[2] ?? ''))
  .unref()
