import { randomBytes } from 'node:crypto'
import type { Upstreams } from '../upstream/upstream.ts'
import type { Workplace } from '../workplace.ts'
import { startProcess } from './atelier.ts'
import type { Contender } from './contender.ts'

/** Starts two Atelier nodes. The first forwards all requests to the second, which has the sessions. */
export async function startTwoHops(workplace: Workplace, upstreams: Upstreams): Promise<Contender> {
  const key = randomBytes(32).toString('hex')
  const holder = await startProcess(workplace, upstreams, { place: { node: 'holder', key } })
  const url = `http://127.0.0.1:${holder.port}`
  const entry = await startProcess(workplace, upstreams, {
    place: { node: 'entry', key, holder: { name: 'holder', url } },
  })
  return {
    name: 'two-hops',
    portOf: () => entry.port,
    headers: { cookie: entry.cookie },
    program: together(entry.program, holder.program),
  }
}

type Measurable = NonNullable<Contender['program']>

/** Measures and stops several programs as one. */
export function together(...programs: readonly Measurable[]): Measurable {
  return {
    cpuMicroseconds: () => programs.reduce((sum, each) => sum + each.cpuMicroseconds(), 0),
    residentBytes: () => programs.reduce((sum, each) => sum + each.residentBytes(), 0),
    stop: () => programs.forEach((each) => each.stop()),
  }
}
