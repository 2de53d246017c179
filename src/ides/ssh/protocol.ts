// What clients, nodes and the SSH fronts of sessions agree on. Clients and sessions outlive upgrades of the nodes: add to
// this protocol, and never change what is here.
import type { BrowserFrame } from '../ide.ts'

/**
 * The WebSocket below a session's path that carries one SSH connection. The query names the connection in `stream`. With
 * `key`, the client's public key, it opens that connection; without, it resumes it.
 */
export const SSH_PATH = '/.atelier/ssh'

/** From the node to the front: the seed of the host key, in hexadecimal digits. */
export const SEED_HEADER = 'x-atelier-ssh-seed'
/** From the node to the front: `yes` if the user may forward ports. */
export const FORWARDING_HEADER = 'x-atelier-ssh-forwarding'
/** From the front to the client: the public host key. */
export const HOST_KEY_HEADER = 'ssh-host-key'

/** How long both ends wait for a connection to resume, in ms. */
export const RESUME_MS = 10 * 60_000

/** The ciphers of sessions. With all of them, OpenSSH's keep-alive has `KEEP_ALIVE_BYTES`, unless it is compressed. */
export const CIPHERS = 'aes128-gcm@openssh.com,aes256-gcm@openssh.com,chacha20-poly1305@openssh.com'
const KEEP_ALIVE_BYTES = 52

/** Returns whether a path below a session, with its query, is that of SSH. */
export function isSshPath(path: string): boolean {
  return path === SSH_PATH || path.startsWith(`${SSH_PATH}?`)
}

/** Returns whether a client's frame is use of the session: it is no message of `ResumableStream`, and no keep-alive. */
export function isSshUse({ length, start }: BrowserFrame): boolean {
  return length !== KEEP_ALIVE_BYTES && start.toString('latin1', 0, 2) !== '{"'
}
