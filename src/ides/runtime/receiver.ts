// Receives the runtime with the id in its argument, on a host whose installation lacks it. It listens in place of the IDE,
// so it works with the agents of all releases, and on hosts that cannot connect to a node. It runs with `node -e`.
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname, join } from 'node:path'
import { argv, env, exit, stderr, umask } from 'node:process'
import { runtimeId, WANTS_RUNTIME } from './archive.ts'

const id = argv.at(-1)

function unpack(archive: Buffer): void {
  if (runtimeId(archive) !== id)
    throw new Error('No node has this runtime. Start the session again.')
  for (const [path, text] of Object.entries<string>(JSON.parse(archive.toString()))) {
    const file = join(env['ATELIER_RUNTIME'] as string, path)
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(file, text, { mode: 0o400 })
  }
}

// The node's group needs access to the socket.
umask(0o007)
const server = createServer((request, response) => {
  if (request.method !== 'PUT') return void response.writeHead(WANTS_RUNTIME).end(id)
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    try {
      unpack(Buffer.concat(chunks))
    } catch (error) {
      stderr.write(`atelier: ${(error as Error).message}\n`)
      exit(1)
    }
    server.close()
    response.end(() => exit(0))
  })
}).listen(env['ATELIER_SOCKET'])
