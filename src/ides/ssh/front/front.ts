import { once } from 'node:events'
import { chmodSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { SSH_SOCKET } from '../../../launcher/agent/ssh-socket.ts'
import { Connections, requireSshd } from './connections.ts'
import { CHECK_MS, warner } from './warnings.ts'

/** A front beside an IDE ends after this time without connections, in ms, and so returns its memory. */
const UNUSED_MS = 5 * 60_000

/** Serves the SSH connections of a session. `sessionId` is given if the session has no IDE, and the front then never ends. */
export async function runFront(environment: NodeJS.ProcessEnv, sessionId?: string): Promise<void> {
  const { ATELIER_DIRECTORY: directory = '', ATELIER_SOCKET: ideSocket = '' } = environment
  const server = createServer((_request, response) => response.writeHead(404).end())
  let unused: NodeJS.Timeout | undefined
  const onCount = (count: number) => {
    clearTimeout(unused)
    if (count === 0 && sessionId === undefined) unused = setTimeout(() => server.close(), UNUSED_MS)
  }
  const connections = new Connections({ directory, environment, onCount })
  server.on('upgrade', (request, socket: Socket, head) =>
    connections.upgrade(request, socket, head),
  )
  await listen(server, join(directory, SSH_SOCKET))
  onCount(0)
  if (sessionId !== undefined) {
    requireSshd(environment)
    await listen(stepsServer(sessionId), ideSocket)
  }
  const warn = warner(environment, connections)
  // The next check repeats one that has failed.
  const checks = setInterval(() => void warn().catch(() => undefined), CHECK_MS)
  await once(server, 'close')
  clearInterval(checks)
}

/** Takes the place of an IDE: it is ready at once, and sends browsers to the steps. A redirect could not leave the session's path. */
function stepsServer(sessionId: string): Server {
  const page = `<!doctype html><title>SSH</title><meta http-equiv="refresh" content="0; url=/sessions/${sessionId}/ssh">`
  return createServer((_request, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end(page),
  )
}

async function listen(server: Server, path: string): Promise<void> {
  // A front that was killed leaves its socket behind.
  rmSync(path, { force: true })
  await once(server.listen(path), 'listening')
  // The group of the folder is that of the node.
  chmodSync(path, 0o660)
}
