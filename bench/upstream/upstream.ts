import { once } from 'node:events'
import { openSync, closeSync, ftruncateSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Program } from '../processes.ts'
import { freePort, type Workplace } from '../workplace.ts'
import { nginxCommand, nginxConfig } from './nginx-config.ts'

/** Response sizes in bytes. The big file is sparse, so that nginx does not read from the disk. */
export const SMALL_BYTES = 200
export const MEDIUM_BYTES = 100 * 1024
export const BIG_BYTES = 1024 ** 3

/** An upstream with two addresses for the same process. */
export interface Upstream {
  /** The ID of its session. The upstream responds under the path `/s/<id>/`. */
  readonly id: string
  readonly socket: string
  readonly port: number
}

/** The upstreams behind all contenders. */
export interface Upstreams {
  /** nginx with the files `small`, `medium` and `big`. */
  readonly files: Upstream
  /** A Node.js server that counts the bytes sent to `upload` and echoes WebSocket messages. */
  readonly echo: Upstream
}

/** Starts both upstreams. */
export async function startUpstreams(workplace: Workplace): Promise<Upstreams> {
  return { files: await startFiles(workplace), echo: await startEcho(workplace) }
}

async function startFiles(workplace: Workplace): Promise<Upstream> {
  const directory = workplace.folder('files')
  const id = 'files'
  const socket = join(directory, 'ide.sock')
  const port = await freePort()
  const root = workplace.folder(`files/root/s/${id}`)
  writeFileSync(join(root, 'medium'), 'm'.repeat(MEDIUM_BYTES))
  const big = openSync(join(root, 'big'), 'w')
  ftruncateSync(big, BIG_BYTES)
  closeSync(big)
  const http = `
  sendfile on;
  tcp_nopush on;
  server {
    listen 127.0.0.1:${port} backlog=4096;
    listen unix:${socket};
    default_type application/octet-stream;
    location = /s/${id}/small { return 200 "${'s'.repeat(SMALL_BYTES)}"; }
    location ~ ^/s/${id}-node-./small$ { return 200 "${'s'.repeat(SMALL_BYTES)}"; }
    location / { root ${join(directory, 'root')}; }
  }`
  const file = join(directory, 'nginx.conf')
  writeFileSync(file, nginxConfig(directory, http))
  const program = workplace.processes.start(nginxCommand(directory, file))
  await untilListening(port, program)
  return { id, socket, port }
}

async function startEcho(workplace: Workplace): Promise<Upstream> {
  const socket = join(workplace.folder('echo'), 'ide.sock')
  const script = fileURLToPath(new URL('./echo-process.js', import.meta.url))
  const command = [process.execPath, script, socket] as const
  const program = workplace.processes.start(command, { ipc: true })
  const { port } = (await program.message()) as { port: number }
  return { id: 'echo', socket, port }
}

/** Waits until the program listens on the port. Throws if the program ends first. */
export async function untilListening(port: number, program: Program): Promise<void> {
  for (;;) {
    program.requireRunning()
    const socket = connect(port, '127.0.0.1')
    const isOpen = await Promise.race([
      once(socket, 'connect').then(() => true),
      once(socket, 'close').then(() => false),
    ]).catch(() => false)
    socket.destroy()
    if (isOpen) return
    await delay(20)
  }
}
