import { execFileSync } from 'node:child_process'
import type { Socket } from 'node:net'
import { clientFrame, serverFrame } from '../load/frames.ts'
import { openWebSocket } from '../load/web-socket.ts'
import { inParallel } from './in-parallel.ts'
import type { Person } from './person.ts'

/** The address of the browsers whose network fails. */
const VANISHING = '127.0.0.99'
const MESSAGE = Buffer.from('1+1')
const CLOSE_FRAME = Buffer.from([0x88, 0x80, 0, 0, 0, 0])
const AT_ONCE = 16

/**
 * Open WebSockets to the sessions of these people, each at its person's node. Half of them can vanish. The IDEs ping half
 * of those, because the kernel sends no keepalive probes while data is unacknowledged.
 */
export class BrowserSockets {
  readonly #staying: Socket[] = []
  readonly #vanishing: Socket[] = []

  /** The number of WebSockets that could not open, or have closed before they should. */
  broken = 0

  /** Opens `count` WebSockets, and checks an echo on each. */
  async open(people: readonly Person[], count: number): Promise<void> {
    const places = people.flatMap((person) =>
      [...person.sessions.values()].map(({ url }) => ({ person, url })),
    )
    await inParallel(AT_ONCE, Array.from({ length: count }), async (_, index) => {
      const place = places[index % places.length]
      if (place === undefined) throw new Error('There is no session for a WebSocket.')
      const { person, url } = place
      const vanishes = index % 2 === 1
      const path = `${url}${index % 4 === 1 ? 'pinged' : 'silent'}`
      const from = vanishes ? VANISHING : undefined
      try {
        const socket = await openWebSocket(person.port, path, { cookie: person.cookie }, from)
        await echo(socket.on('error', () => {}))
        const group = vanishes ? this.#vanishing : this.#staying
        group.push(socket)
      } catch {
        this.broken += 1
      }
    })
  }

  /** Drops all packets of half of the browsers, and ends them. No close frame, FIN or RST reaches a node. */
  vanish(): void {
    const drops = `ip saddr ${VANISHING} drop; ip daddr ${VANISHING} drop;`
    const chain = `chain input { type filter hook input priority 0; ${drops} }`
    execFileSync('nft', [`table ip vanished { ${chain}; }`])
    for (const socket of this.#vanishing.splice(0)) socket.resetAndDestroy()
  }

  /** Checks that the remaining WebSockets still echo, and closes them as a browser does. */
  async close(): Promise<void> {
    await inParallel(AT_ONCE, [this.#staying, this.#vanishing].flat(), async (socket) => {
      await echo(socket).catch(() => (this.broken += 1))
      socket.end(CLOSE_FRAME)
    })
  }
}

function echo(socket: Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    const closed = () => reject(new Error('A WebSocket has closed too early.'))
    const take = (chunk: Buffer) => {
      if (!chunk.includes(serverFrame(MESSAGE))) return
      socket.off('data', take).off('close', closed)
      resolve()
    }
    if (socket.destroyed) return closed()
    socket.on('data', take).on('close', closed).resume().write(clientFrame(MESSAGE))
  })
}
