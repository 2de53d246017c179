import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Socket } from 'node:net'
import { readTcpTables } from '../../../launcher/plugins/kit/processes.ts'
import { findServedPorts, readListeners } from '../../../launcher/plugins/kit/served-ports.ts'
import type { JobPort } from '../../../launcher/service/job.ts'
import { connectToSocket } from '../../../system/full-backlog.ts'

/** The two places where an app may listen, and the account that runs it. */
export interface AppEndpoints {
  readonly socket: string
  readonly port: number
  readonly uid: number
}

/** Returns a port of the loopback on which nothing listens now. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

/** Connects to an app by its socket, or else by its port. */
export class AppAddress {
  readonly #endpoints: AppEndpoints
  #listener: JobPort | undefined

  constructor(place: AppEndpoints) {
    this.#endpoints = place
  }

  /**
   * Throws if the app does not listen. Another account could take the port before the app does, and would then get the
   * secret and the user's browser. So the same socket of the user must listen there before and after connecting.
   */
  async connect(): Promise<Socket> {
    const { socket: path, port } = this.#endpoints
    if (existsSync(path)) return connectToSocket(path)
    const before = this.#listener ?? this.#findListener()
    this.#listener = undefined
    if (before === undefined) throw new Error(`No program of this user listens on port ${port}.`)
    const socket = await open({ host: before.address, port, noDelay: true })
    this.#listener = this.#findListener()
    if (this.#listener?.listener === before.listener) return socket
    socket.destroy()
    return this.connect()
  }

  #findListener(): JobPort | undefined {
    const { port, uid } = this.#endpoints
    const listeners = readListeners(readTcpTables).filter((each) => each.port === port)
    return findServedPorts(
      listeners,
      uid,
      new Map(listeners.map(({ inode }) => [inode, { process: '' }])),
    )[0]
  }
}

async function open(options: NetConnectOpts): Promise<Socket> {
  // Every error is followed by 'close'.
  const socket = connect(options).on('error', () => {})
  await once(socket, 'connect')
  return socket
}
