import { ReconnectingSource, type ReconnectingSourceOptions } from './reconnecting-source.ts'

/** What the tabs of a browser coordinate with: a Web Lock and a BroadcastChannel of the same name. */
export interface Tabs {
  /** Holds the lock until the promise of `hold` settles. Rejects with an AbortError if another tab steals the lock. */
  readonly lock: (
    options: { readonly steal: true } | { readonly signal: AbortSignal },
    hold: () => Promise<void>,
  ) => Promise<unknown>
  readonly post: (message: TabMessage) => void
  /** Receives the messages of the other tabs. Returns a function that closes the channel. */
  readonly listen: (listener: (message: TabMessage) => void) => () => void
}

/** What the tab with the connection forwards to the others. */
export type TabMessage =
  | { readonly kind: 'open' | 'lost' }
  | { readonly kind: 'event'; readonly type: string; readonly data: unknown }

interface SharedSourceOptions extends ReconnectingSourceOptions {
  /** Undefined if this tab cannot share its connection. */
  readonly tabs: Tabs | undefined
  /** Called when this tab begins to connect for all tabs. */
  readonly onTurn: () => void
}

/** Returns whether tabs can share a connection. Browsers have Web Locks only with HTTPS and on localhost. */
export function canShare(): boolean {
  return 'locks' in navigator && 'BroadcastChannel' in globalThis
}

/** Joins the tabs that use this name. */
export function tabsNamed(name: string): Tabs {
  const channel = new BroadcastChannel(name)
  return {
    lock: (options, hold) => navigator.locks.request(name, options, hold),
    post: (message) => channel.postMessage(message),
    listen: (listener) => {
      channel.addEventListener('message', ({ data }) => listener(data as TabMessage))
      return () => channel.close()
    },
  }
}

/**
 * Receives server-sent events over one connection for all tabs, because HTTP/1.1 gives all tabs together only six. The tab
 * that holds the lock connects and forwards the events. If that tab closes, the browser gives the lock to the next one.
 */
export class SharedSource {
  readonly #options: SharedSourceOptions
  readonly #own: ReconnectingSource
  /** Ends this tab's hold of the lock, or its wait for it. */
  #turn = new AbortController()
  #isConnecting = false
  #closeChannel: (() => void) | undefined

  constructor(options: SharedSourceOptions) {
    this.#options = options
    const share = (message: TabMessage): void => {
      options.tabs?.post(message)
      this.#deliver(message)
    }
    const forward = (type: string) => (data: unknown) => share({ kind: 'event', type, data })
    this.#own = new ReconnectingSource({
      ...options,
      onOpen: () => share({ kind: 'open' }),
      onLost: () => share({ kind: 'lost' }),
      events: Object.fromEntries(Object.keys(options.events).map((type) => [type, forward(type)])),
    })
  }

  /** Receives the events until `stop()`, and connects if no other tab does. */
  start(): void {
    this.#closeChannel = this.#options.tabs?.listen((message) => this.#deliver(message))
    this.#request('wait')
  }

  /** Moves the connection to this tab. A tab that becomes visible must do so, because browsers suspend hidden ones. */
  takeOver(): void {
    if (!this.#isConnecting) this.#request('steal')
  }

  /** Leaves the connection to another tab; no callback runs afterwards. */
  stop(): void {
    this.#endTurn()
    this.#closeChannel?.()
  }

  #request(how: 'wait' | 'steal'): void {
    const { tabs } = this.#options
    if (tabs === undefined) return this.#connect()
    this.#endTurn()
    this.#turn = new AbortController()
    const { signal } = this.#turn
    const hold = async (): Promise<void> => {
      if (signal.aborted) return
      this.#connect()
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
    }
    tabs.lock(how === 'steal' ? { steal: true } : { signal }, hold).catch((error: unknown) => {
      if (signal.aborted) return
      if (error instanceof DOMException && error.name === 'AbortError') this.#request('wait')
      // A browser that blocks storage also refuses locks.
      else this.#connect()
    })
  }

  #connect(): void {
    this.#isConnecting = true
    this.#options.onTurn()
    this.#own.start()
  }

  #endTurn(): void {
    this.#isConnecting = false
    this.#own.stop()
    this.#turn.abort()
  }

  #deliver(message: TabMessage): void {
    const { events, onOpen, onLost } = this.#options
    if (message.kind === 'event') events[message.type]?.(message.data)
    else if (message.kind === 'open') onOpen()
    else onLost()
  }
}
