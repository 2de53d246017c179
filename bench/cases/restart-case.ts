import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseStat } from '../../src/system/proc-stat.ts'
import { until } from '../../test/fixtures/until.ts'
import { earlierCheckout } from '../contenders/earlier.ts'
import { atelierProcesses, residentKib } from '../idle-memory/process-memory.ts'
import type { Figure } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import { type StartedAtelier, startWholeAtelier } from '../session-start/started-atelier.ts'
import type { BenchCase } from './bench-case.ts'

/** `atelier start` restarts a node with its shortest delay only if the node has run for 10 s. */
const STEADY_MS = 11_000
/** How long the other Atelier gets to finish its start. */
const SETTLE_MS = 3000
const MS_PER_TICK = 10

interface Restart {
  readonly ms: number
  readonly cpuMs: number
}

/** Kills a node, and measures the time until a running session answers again, in turns with the last release. */
export const restartCase: BenchCase = {
  name: 'restart',
  async run({ workplace, effort, say }) {
    say('starting two whole Ateliers')
    const main = join(earlierCheckout(), 'dist/src/main.js')
    const ours = await withSession(await startWholeAtelier(workplace))
    const earlier = await withSession(await startWholeAtelier(workplace, undefined, [], main))
    const rounds: (readonly [ours: Restart, earlier: Restart])[] = []
    for (let round = 1; round <= effort.rounds; round++) {
      say(`restart ${round} of ${effort.rounds}`)
      await delay(STEADY_MS)
      const first = await ours.restart()
      await delay(SETTLE_MS)
      rounds.push([first, await earlier.restart()])
    }
    await delay(STEADY_MS)
    const ratios = rounds.map(([one, other]) => one.ms / other.ms)
    const figures = [
      { name: 'time compared with the last release', value: median(ratios), unit: 'x' },
      ...figuresOf(
        '',
        ours,
        rounds.map(([one]) => one),
      ),
      ...figuresOf(
        'last release: ',
        earlier,
        rounds.map(([, other]) => other),
      ),
    ]
    await ours.stop()
    await earlier.stop()
    const title = `restart: a node is killed ${effort.rounds} times`
    return {
      benchmark: 'restart',
      title,
      unit: 'restarts',
      series: [],
      figures,
      timesOverEarlier: ratios,
    }
  },
}

async function withSession(atelier: StartedAtelier) {
  const { url } = await atelier.user.start('jupyterlab')
  const isAnswered = async () => {
    const response = await atelier.user.fetch(`${url}api/status`).catch(() => undefined)
    await response?.arrayBuffer()
    return response?.status === 200
  }
  return {
    ...atelier,
    async restart(): Promise<Restart> {
      const began = performance.now()
      process.kill(atelierProcesses(atelier.pid).node, 'SIGKILL')
      // `atelier start` keeps the port open, so a request waits for the next node.
      await until(isAnswered)
      const ms = performance.now() - began
      const stat = readFileSync(`/proc/${atelierProcesses(atelier.pid).node}/stat`, 'utf8')
      return { ms, cpuMs: (parseStat(stat)?.cpuTicks ?? NaN) * MS_PER_TICK }
    },
  }
}

function figuresOf(
  prefix: string,
  { pid }: StartedAtelier,
  restarts: readonly Restart[],
): Figure[] {
  const kib = Object.values(atelierProcesses(pid)).reduce((sum, each) => sum + residentKib(each), 0)
  return [
    { name: 'until the session answers', value: median(restarts.map(({ ms }) => ms)), unit: 'ms' },
    {
      name: 'processor time until then',
      value: median(restarts.map(({ cpuMs }) => cpuMs)),
      unit: 'ms',
    },
    { name: 'idle node, Launcher and plugin', value: kib / 1024, unit: 'MiB' },
  ].map((figure) => ({ ...figure, name: prefix + figure.name }))
}
