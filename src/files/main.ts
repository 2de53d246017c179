// The file server: the Launcher runs it as a user, and a node asks it for the user's files.
import { chmodSync } from 'node:fs'
import { env, exit } from 'node:process'
import { fileServer } from './file-server.ts'
import { ownPaths } from './own-paths.ts'

/** The server ends if no node has come by then, in ms. */
const ALONE_MS = 60_000

const { ATELIER_SOCKET: socket, ...environment } = env
const alone = setTimeout(() => exit(0), ALONE_MS)
const server = fileServer({
  ...ownPaths(environment),
  environment,
  onUsed: () => clearTimeout(alone),
  onUnused() {
    // Uploads and downloads end with their node.
    server.closeAllConnections()
    exit(0)
  },
})
server.listen(socket, () => {
  // The group of the socket's folder is that of the node.
  if (socket !== undefined) chmodSync(socket, 0o660)
})
