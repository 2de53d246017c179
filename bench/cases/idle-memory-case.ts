import { setTimeout as delay } from 'node:timers/promises'
import type { SessionResponse } from '../../test/fixtures/api.ts'
import { IDLE_IDE } from '../idle-memory/idle-ide.ts'
import {
  allProcesses,
  atelierProcesses,
  proportionalKib,
  residentKib,
} from '../idle-memory/process-memory.ts'
import type { Figure } from '../report/result.ts'
import { SessionEvents } from '../session-start/session-events.ts'
import { type StartedAtelier, startWholeAtelier } from '../session-start/started-atelier.ts'
import type { BenchCase } from './bench-case.ts'

/** Sessions that start before the measurement, so that the first growth of the heap does not count. */
const BEFORE = 20
/** Sessions that start at the same time. More of them would make the heap grow temporarily. */
const AT_ONCE = 5
const SETTLE_MS = 15_000
const NAMES = ['node', 'launcher', 'plugin'] as const

/** Measures the memory that each idle session adds to Atelier, and the memory of its processes other than the IDE. */
export const idleMemoryCase: BenchCase = {
  name: 'idle-memory',
  async run({ workplace, effort, say }) {
    say('starting a whole Atelier')
    const atelier = await startWholeAtelier(workplace, () => IDLE_IDE)
    const events = await SessionEvents.open(atelier.user)
    const pids = atelierProcesses(atelier.pid)
    const ids = await startSessions(atelier, events, BEFORE, say)
    const before = await settled(pids)
    ids.push(...(await startSessions(atelier, events, effort.jobs, say)))
    const after = await settled(pids)
    const beside = besideIdes(workplace.directory)
    events.close()
    await stopSessions(atelier, ids)
    await atelier.stop()
    const growth = NAMES.map((name) => ({
      name: `growth of the ${name} with each`,
      value: (after[name] - before[name]) / effort.jobs,
      unit: 'KiB',
    }))
    const sum = growth.reduce((all, { value }) => all + value, 0)
    return {
      benchmark: 'idle-memory',
      title: `idle-memory: ${effort.jobs} idle sessions more, after ${BEFORE}`,
      unit: 'sessions',
      series: [],
      figures: [
        ...growth,
        { name: 'of the three together', value: sum, unit: 'KiB' },
        ...beside,
        {
          name: 'what a session costs beside its IDE',
          value: beside.reduce((all, { value }) => all + value, sum),
          unit: 'KiB',
        },
      ],
    }
  },
}

async function startSessions(
  { user }: StartedAtelier,
  events: SessionEvents,
  count: number,
  say: (text: string) => void,
): Promise<string[]> {
  const ids: string[] = []
  for (let started = 0; started < count; started += AT_ONCE) {
    say(`session ${started} of ${count}`)
    const some = Array.from({ length: Math.min(AT_ONCE, count - started) }, async () => {
      const asked = { ide: 'jupyterlab' }
      const { status, body } = await user.request<SessionResponse>(
        'POST',
        '/api/v1/sessions',
        asked,
      )
      if (status !== 201) throw new Error(`the start was refused: ${JSON.stringify(body)}`)
      ids.push(body.id)
      await events.reached(body.id, 'Active')
    })
    await Promise.all(some)
  }
  return ids
}

async function settled(
  pids: ReturnType<typeof atelierProcesses>,
): Promise<Record<(typeof NAMES)[number], number>> {
  await delay(SETTLE_MS)
  const [node, launcher, plugin] = NAMES.map((name) => residentKib(pids[name]))
  return { node: node ?? 0, launcher: launcher ?? 0, plugin: plugin ?? 0 }
}

/** Returns the memory (PSS) of each kind of process that a session has beside its IDE, as the average of all sessions. */
function besideIdes(directory: string): readonly Figure[] {
  const all = allProcesses()
  const wrappers = all.filter(
    ({ pid, session, words }) =>
      pid === session && words[1]?.endsWith('/start-job.sh') && words[2]?.startsWith(directory),
  )
  const copiers = all.filter(({ words }) => words[0]?.startsWith(`atelier: output of ${directory}`))
  if (copiers.length !== wrappers.length) {
    throw new Error(`${wrappers.length} sessions have ${copiers.length} copiers of output`)
  }
  const leaders = new Set(wrappers.map(({ pid }) => pid))
  const kinds = {
    "the job's wrapper": wrappers,
    'the copier of its output': copiers,
    'its other processes, such as the shell that waits for SSH': all.filter(
      ({ pid, session, words }) => pid !== session && leaders.has(session) && words[0] !== 'perl',
    ),
  }
  return Object.entries(kinds).map(([name, processes]) => ({
    name,
    value: processes.reduce((sum, { pid }) => sum + proportionalKib(pid), 0) / wrappers.length,
    unit: 'KiB',
  }))
}

async function stopSessions({ user }: StartedAtelier, ids: readonly string[]): Promise<void> {
  for (const id of ids) await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
  for (const id of ids) await user.untilState(id, 'Stopped')
}
