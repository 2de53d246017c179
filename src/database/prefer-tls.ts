import { once } from 'node:events'
import { connect, isIP, type Socket } from 'node:net'
import { env } from 'node:process'
import { Duplex } from 'node:stream'
import { connect as connectTls, type PeerCertificate, type TLSSocket } from 'node:tls'
import { callbackify } from 'node:util'
import pg from 'pg'

/** The message SSLRequest of Postgres. */
const TLS_REQUEST = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47])

/** Returns settings that use TLS if the server offers it, as psql does. URLs that choose themselves stay as they are. */
export function preferTls(config: pg.ClientConfig): pg.ClientConfig {
  const { ssl, host } = new pg.Client(config)
  const hasChosen = ssl || /[?&]ssl(mode)?=/.test(config.connectionString ?? '') || env['PGSSLMODE']
  if (hasChosen || host.startsWith('/')) return config
  return { ...config, stream: () => new PreferringSocket() }
}

/** A connection for `pg`, which knows only TLS or none. It checks no certificate, like `sslmode=prefer` of libpq. */
class PreferringSocket extends Duplex {
  #address = { host: '', port: 0 }
  #socket: Socket | undefined
  #isOpen = false

  constructor() {
    super({ allowHalfOpen: false })
  }

  /** The connection opens with the first message, which a second attempt must repeat. */
  connect(port: number, host: string): void {
    this.#address = { host, port }
    queueMicrotask(() => this.emit('connect'))
  }

  /** For channel binding, which a server offers only with TLS. */
  getPeerCertificate(): PeerCertificate {
    return (this.#socket as TLSSocket).getPeerCertificate()
  }

  setNoDelay(): void {}

  setKeepAlive(): void {}

  ref(): void {
    this.#socket?.ref()
  }

  unref(): void {
    this.#socket?.unref()
  }

  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk))
    if (this.#isOpen) this.#socket?.write(bytes, done)
    else callbackify(() => this.#open(bytes))(done)
  }

  override _read(): void {
    if (this.#isOpen) this.#socket?.resume()
  }

  override _final(done: () => void): void {
    this.#socket?.end()
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket?.destroy()
    done(error)
  }

  async #open(startup: Buffer): Promise<void> {
    const plain = await this.#dial()
    const offer = (await exchange(plain, TLS_REQUEST)).toString()
    const [socket, response] =
      offer === 'N'
        ? [plain, await exchange(plain, startup)]
        : await this.#tryTls(plain, startup).catch(async () => {
            const second = await this.#dial()
            return [second, await exchange(second, startup)] as const
          })
    this.#isOpen = true
    this.push(response)
    socket.on('data', (bytes) => this.push(bytes) || socket.pause())
    socket.on('end', () => this.push(null))
    socket.on('error', (error) => this.destroy(error))
    socket.resume()
  }

  /** Rejects if the handshake fails, or if pg_hba.conf admits this client only without TLS. */
  async #tryTls(plain: Socket, startup: Buffer): Promise<readonly [Socket, Buffer]> {
    const { host } = this.#address
    const servername = isIP(host) === 0 ? host : ''
    const socket = connectTls({ socket: plain, servername, rejectUnauthorized: false })
    this.#socket = socket.on('error', () => {})
    const response = await exchange(socket, startup)
    if (response.includes('pg_hba.conf')) throw new Error('the server refuses TLS')
    return [socket, response]
  }

  async #dial(): Promise<Socket> {
    this.#socket?.destroy()
    if (this.destroyed) throw new Error('Connection terminated')
    const options = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 }
    const socket = connect({ ...this.#address, ...options }).on('error', () => {})
    this.#socket = socket
    await once(socket, 'connect')
    return socket
  }
}

/** Sends a message, and returns the first bytes of the response. The socket is paused afterwards. */
function exchange(socket: Socket, message: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    socket.once('data', (bytes: Buffer) => resolve((socket.pause(), bytes)))
    socket.once('error', reject)
    socket.once('close', () => reject(new Error('Connection terminated unexpectedly')))
    socket.resume().write(message)
  })
}
