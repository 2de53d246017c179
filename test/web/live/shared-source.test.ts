import { setImmediate as settle } from 'node:timers/promises'
import t from 'tap'
import { SharedSource, type TabMessage, type Tabs } from '../../../src/web/live/shared-source.ts'

type Listener = (event: { readonly data?: unknown }) => void

interface LockRequest {
  readonly hold: () => Promise<void>
  readonly reject: (error: unknown) => void
}

/** One Web Lock and one BroadcastChannel, and the connections of all tabs. */
class Browser {
  /** The listeners of each open connection, by the name of its tab. */
  readonly connections = new Map<string, Map<string, Listener>>()
  readonly #listeners = new Set<(message: TabMessage) => void>()
  #waiting: LockRequest[] = []
  #holder: LockRequest | undefined

  /** Opens a tab in the background. `told` collects what it receives. */
  open(name: string, changes: Partial<Tabs> = {}): { source: SharedSource; told: unknown[] } {
    const told: unknown[] = []
    const source = new SharedSource({
      tabs: { ...this.#tabs(), ...changes },
      open: () => {
        const listeners = new Map<string, Listener>()
        this.connections.set(name, listeners)
        return {
          addEventListener: (type, listener) => void listeners.set(type, listener),
          close: () => void this.connections.delete(name),
        }
      },
      pause: () => 60_000,
      onTurn: () => undefined,
      onOpen: () => told.push('open'),
      onLost: () => told.push('lost'),
      events: { job: (data) => told.push(data) },
    })
    source.start()
    return { source, told }
  }

  /** Sends an event on all connections. */
  emit(type: string, data?: string): void {
    for (const listeners of this.connections.values()) listeners.get(type)?.({ data })
  }

  async connected(): Promise<readonly string[]> {
    await settle()
    return [...this.connections.keys()]
  }

  #tabs(): Tabs {
    let own: ((message: TabMessage) => void) | undefined
    return {
      lock: (options, hold) =>
        new Promise((_, reject) => {
          const request = { hold, reject }
          if ('steal' in options) {
            this.#holder?.reject(new DOMException('stolen', 'AbortError'))
            this.#holder = undefined
            this.#waiting.unshift(request)
          } else {
            this.#waiting.push(request)
            options.signal.addEventListener('abort', () => {
              this.#waiting = this.#waiting.filter((each) => each !== request)
              reject(options.signal.reason)
            })
          }
          queueMicrotask(() => void this.#grant())
        }),
      post: (message) => this.#listeners.forEach((each) => each === own || each(message)),
      listen: (listener) => {
        this.#listeners.add((own = listener))
        return () => void this.#listeners.delete(listener)
      },
    }
  }

  async #grant(): Promise<void> {
    const next = this.#holder === undefined ? this.#waiting.shift() : undefined
    if (next === undefined) return
    this.#holder = next
    await next.hold()
    if (this.#holder === next) this.#holder = undefined
    await this.#grant()
  }
}

t.test('any number of tabs use one connection, and each gets every event once', async (t) => {
  const browser = new Browser()
  const tabs = Array.from({ length: 20 }, (_, n) => browser.open(`tab ${n}`))
  t.strictSame(await browser.connected(), ['tab 0'])
  browser.emit('open')
  browser.emit('job', '{"id":"a"}')
  browser.emit('error')
  for (const { source, told } of tabs) {
    t.strictSame(told, ['open', { id: 'a' }, 'lost'])
    source.stop()
  }
  t.strictSame(await browser.connected(), [])
})

t.test('the connection moves to a tab that is shown, and on when that tab closes', async (t) => {
  const browser = new Browser()
  const [first, second, third] = [browser.open('1'), browser.open('2'), browser.open('3')]
  await settle()
  third.source.takeOver()
  t.strictSame(await browser.connected(), ['3'])
  const connection = browser.connections.get('3')
  third.source.takeOver()
  await settle()
  t.equal(browser.connections.get('3'), connection, 'a tab keeps the connection that it has')
  third.source.stop()
  t.strictSame(await browser.connected(), ['2'])
  second.source.stop()
  t.strictSame(await browser.connected(), ['1'])
  browser.emit('job', '1')
  t.strictSame([first.told, second.told, third.told], [[1], [], []])
})

t.test('a tab whose browser refuses locks has its own connection', async (t) => {
  const browser = new Browser()
  browser.open('1', { lock: () => Promise.reject(new DOMException('no', 'SecurityError')) })
  t.strictSame(await browser.connected(), ['1'])
})
