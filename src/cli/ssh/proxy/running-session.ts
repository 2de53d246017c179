import { setTimeout as delay } from 'node:timers/promises'
import { CommandFailure } from '../../failure.ts'
import { type Server, Unavailable } from './server.ts'
import { ownCommand } from '../../../system/own-command.ts'

const POLL_MS = 500
/** How long the client keeps waiting for a session while the server does not answer, in ms. */
const OUTAGE_MS = 60_000

interface Host {
  readonly id: string
  readonly node: string
  readonly user: string
  readonly state: string
  readonly reason: string | null
  readonly waitsFor?: string | null
}

/** Returns a session once it runs. Starts it again if it has ended, and says what it waits for. */
export async function runningSession(
  server: Pick<Server, 'request'>,
  name: string,
  say: (line: string) => void,
): Promise<Pick<Host, 'id' | 'node' | 'user'>> {
  const read = async (wanted: string) =>
    (await server.request('GET', `/ssh-hosts/${encodeURIComponent(wanted)}`)) as Host
  let host = await read(name)
  let hasStarted = false
  let said = ''
  for (let answeredAt = Date.now(); ;) {
    const { id, state, reason, waitsFor } = host
    if (state === 'Active' || state === 'Idle') return host
    if (state === 'Lost') {
      const advice = `To start it on another server, run: ${ownCommand(`session restart ${id}`)}`
      throw new CommandFailure('SESSION_LOST', `The server of session ${name} is lost. ${advice}`)
    }
    const hasEnded = state === 'Stopped' || state === 'Failed'
    if (hasEnded && hasStarted)
      throw new CommandFailure('SESSION_FAILED', `Session ${name} did not start. ${reason ?? ''}`)
    hasStarted ||= state === 'Starting'
    const line = hasEnded
      ? `Starting session ${name} again.`
      : `Session ${name} is ${state.toLowerCase()}. ${waitsFor ?? ''}`.trim()
    if (line !== said) say((said = line))
    try {
      if (!hasEnded) await delay(POLL_MS)
      host = hasEnded
        ? ((await server.request('POST', `/sessions/${id}/restart`)) as Host)
        : await read(id)
      answeredAt = Date.now()
    } catch (error) {
      // Another connection was faster.
      const isRestarted = error instanceof CommandFailure && error.code === 'SESSION_NOT_LOST'
      const mayPass =
        !hasEnded && error instanceof Unavailable && Date.now() - answeredAt < OUTAGE_MS
      if (isRestarted) host = await read(id)
      else if (!mayPass) throw error
    }
  }
}
