// Loaded into each node, Launcher and plugin with --import. Answers each connection with a reading of its process.
import { ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { parseStat } from '../../src/system/proc-stat.ts'
import { probeAddress, type ProcessReading } from './process-reading.ts'

const RESOLUTION_MS = 20
/** The programs that look up accounts, and the shell that starts them. */
const LOOKUPS = new Set(['getent', 'id', 'atelier-lookups'])

setFlagsFromString('--expose-gc')
// V8 would discard the code of the start after some minutes, with 4 MiB of its metadata and bytecode on each server. That
// would be subtracted from the cost of the first sessions.
setFlagsFromString('--no-flush-bytecode')
const collectGarbage = runInNewContext('gc') as () => void
const delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
delays.enable()

// Starting a program blocks the event loop. Node has no public hook for its end.
let lookupMs = 0
const children = ChildProcess.prototype as unknown as {
  spawn: (options: { args: string[] }) => unknown
}
const { spawn } = children
children.spawn = function (options) {
  const begin = performance.now()
  const result = spawn.call(this, options)
  if (options.args.some((word) => LOOKUPS.has(word))) lookupMs += performance.now() - begin
  return result
}

createServer((socket) => {
  socket.once('data', (question) => {
    const isCollecting = question.toString() === 'collect'
    if (isCollecting) {
      collectGarbage()
      // V8 frees buffers in the background, and only the next collection waits for that.
      collectGarbage()
    }
    const { rss, heapUsed, external } = process.memoryUsage()
    const reading: ProcessReading = {
      cpuMs: 10 * (parseStat(readFileSync('/proc/self/stat', 'latin1'))?.cpuTicks ?? NaN),
      busyMs: performance.eventLoopUtilization().active,
      lookupMs,
      residentBytes: rss,
      // Counting the code walks the heap, which would disturb the other figures.
      heapBytes: heapUsed + external - (isCollecting ? codeBytes() : 0),
      descriptors: readdirSync('/proc/self/fd').length,
      delayMs: Math.max(0, delays.percentile(99) / 1e6 - RESOLUTION_MS),
    }
    delays.reset()
    socket.end(JSON.stringify(reading))
  })
})
  .listen(probeAddress(process.env['BENCH_SERVER'] ?? '', process.argv[2] ?? ''))
  .unref()

/** Returns the size of compiled code, which grows with the time that a process has worked and not with its sessions. */
function codeBytes(): number {
  const code = getHeapCodeStatistics()
  return code.code_and_metadata_size + code.bytecode_and_metadata_size
}
