import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { connectToAgent } from '../../src/launcher/agent/agent-client.ts'
import { startAgent } from '../contenders/remote.ts'
import { run } from '../load/run.ts'
import type { Figure } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import type { BenchCase } from './bench-case.ts'

const CONNECTIONS = [1, 200]
const TIMEOUT_MS = 10_000
const SETTLE_MS = 1500

/** Compares the start and the resident memory of a session agent with those of an empty Node program. */
export const agentProcessCase: BenchCase = {
  name: 'agent-process',
  async run({ workplace, contenders, effort, say }) {
    const { id, socket } = contenders.upstreams.files
    const start = async () => {
      const key = randomBytes(32)
      const before = performance.now()
      const [agent, place] = await startAgent(workplace, socket, key)
      return { agent, place, key, ms: performance.now() - before }
    }
    const times: number[] = []
    const bare: number[] = []
    const used: number[] = []
    for (let index = 0; index < effort.starts; index++) {
      say(`start ${index + 1}`)
      const { agent, ms } = await start()
      used.push(agent.cpuMicroseconds() / 1000)
      agent.stop()
      times.push(ms)
      const before = performance.now()
      await run(process.execPath, ['-e', ''])
      bare.push(performance.now() - before)
    }
    const { agent, place, key } = await start()
    const figures: Figure[] = [
      { name: 'start until it listens, p50', value: median(times), unit: 'ms' },
      { name: 'start until it listens, slowest', value: Math.max(...times), unit: 'ms' },
      { name: 'CPU until it listens, p50', value: median(used), unit: 'ms' },
      { name: 'an empty Node program, p50', value: median(bare), unit: 'ms' },
      {
        name: 'start compared with an empty Node program',
        value: median(times.map((ms, index) => ms / (bare[index] ?? NaN))),
        unit: 'x',
      },
    ]
    const empty = workplace.processes.start([process.execPath, '-e', 'process.stdin.resume()'], {
      input: true,
    })
    let open = 0
    for (const count of CONNECTIONS) {
      say(`${count} connections`)
      for (; open < count; open++) {
        const connection = await connectToAgent(place, key, 'ide', TIMEOUT_MS)
        connection.write(`GET /s/${id}/small HTTP/1.1\r\nhost: localhost\r\n\r\n`)
        await once(connection, 'data')
      }
      await delay(SETTLE_MS)
      const value = agent.residentBytes() / 1e6
      figures.push({
        name: `resident memory with ${count} connection${count === 1 ? '' : 's'}`,
        value,
        unit: 'MB',
      })
    }
    figures.push({
      name: `memory with ${open} connections compared with an empty Node program`,
      value: agent.residentBytes() / empty.residentBytes(),
      unit: 'x',
    })
    empty.stop()
    agent.stop()
    const title = `agent-process: ${effort.starts} session agents, one after another`
    return { benchmark: 'agent-process', title, unit: 'agents', series: [], figures }
  },
}
