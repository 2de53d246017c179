/**
 * States of a session as users see them. Stopped and Failed are final. A Lost session is on an
 * unreachable server: it continues if the server returns, unless its owner restarts it elsewhere.
 */
export const SESSION_STATES = [
  'Starting',
  'Active',
  'Idle',
  'Lost',
  'Stopping',
  'Stopped',
  'Failed',
] as const

export type SessionState = (typeof SESSION_STATES)[number]

export function isFinal(state: SessionState): boolean {
  return state === 'Stopped' || state === 'Failed'
}
