import { kill } from 'node:process'
import { systemCode } from '../errors.ts'

/** Sends a signal. Does nothing if the process has exited or belongs to another account. */
export function sendSignal(pid: number, name: NodeJS.Signals): void {
  try {
    kill(pid, name)
  } catch (error) {
    if (systemCode(error) !== 'ESRCH' && systemCode(error) !== 'EPERM') throw error
  }
}
