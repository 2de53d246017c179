import { fileURLToPath } from 'node:url'
import type { Workplace } from '../workplace.ts'
import type { StartContender } from './contender.ts'
import { together } from './two-hops.ts'

const SCRIPT = fileURLToPath(new URL('./floor-process.js', import.meta.url))

/** Starts a proxy that only forwards, to show what Node and the kernel cost. */
export const startFloor: StartContender = async (workplace, { files }) => {
  const { program, port } = await startProxy(workplace, files.socket)
  return { name: 'floor', program, portOf: () => port, headers: {} }
}

/** Starts two of these proxies in a row. */
export const startTwoFloors: StartContender = async (workplace, { files }) => {
  const second = await startProxy(workplace, files.socket)
  const first = await startProxy(workplace, `http://127.0.0.1:${second.port}`)
  const program = together(first.program, second.program)
  return { name: 'two-floors', program, portOf: () => first.port, headers: {} }
}

async function startProxy(workplace: Workplace, next: string) {
  const program = workplace.processes.start([process.execPath, SCRIPT, next], { ipc: true })
  const { port } = (await program.message()) as { port: number }
  return { program, port }
}
