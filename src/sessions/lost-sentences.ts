import { ERRORS } from '../errors.ts'

/** Explains to its owner and to administrators why a session is Lost. */
export function lostSentence(node: string): string {
  return `The server ${node} is lost. The session continues if the server returns, and starts again if the server has failed. You can also start it on another server now, which gives up its running code.`
}

/** Explains why a session or job waits if its Launcher or Launcher cluster does not respond. */
export function noResponseSentence(cluster: string | null): string {
  if (cluster === null) return 'Waiting for the Launcher, which does not respond.'
  return `Waiting for the Launcher cluster ${cluster}, which does not respond.`
}

/** Returns why work waits after LAUNCHER_UNAVAILABLE. An error with its own message names the cause, such as a slow home. */
export function unavailableSentence({ message }: Error, cluster: string | null): string {
  return message === ERRORS.LAUNCHER_UNAVAILABLE.message ? noResponseSentence(cluster) : message
}

/** The user who stopped a session or job. It has no name, because erasing a user does not change the work of others. */
type Actor = 'owner' | 'administrator' | { readonly roles: readonly string[] }

/** The actor of a stop, with the reason that an administrator or a role has given to the owner. */
export type Stopper = Actor | { readonly actor: Exclude<Actor, 'owner'>; readonly reason: string }

/** Explains why a session or job has ended that a user stopped while its server was lost. */
export function stoppedWhileLost(by: Stopper): string {
  return describeStop(by, (name) => `Stopped by ${name} while its server was lost.`)
}

/** Explains to any reader which user stopped a session or job. */
export function stoppedBy(by: Stopper, how: 'Stopped' | 'Killed'): string {
  return describeStop(by, (name) => `${how} by ${name}.`)
}

function describeStop(by: Stopper, toSentence: (name: string) => string): string {
  if (typeof by === 'string' || 'roles' in by) return toSentence(nameOf(by))
  return `${toSentence(nameOf(by.actor))} Reason: “${by.reason}”`
}

function nameOf(by: Actor): string {
  if (by === 'owner') return 'its owner'
  if (by === 'administrator') return 'an administrator'
  return `a user with the ${by.roles.length === 1 ? 'role' : 'roles'} ${by.roles.join(', ')}`
}
