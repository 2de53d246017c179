// Runs in RStudio's page before RStudio itself. RStudio gives up on R after a few failed polls, and shows other failures as status
// codes. This script holds RStudio's requests back while the session cannot be reached, and sends them when it is back. It also
// keeps input in order, because RStudio sends each key of a terminal in a request of its own, which may overtake another.

/** The pause between attempts to reach the session, in ms: short at first, and longer for a page that is left open. */
const [RETRY_MS, SLOW_RETRY_MS, QUICK_ATTEMPTS] = [1000, 5000, 30]
/** The statuses with which Atelier or a load balancer refuses a request that R has not seen. */
const REFUSED = [424, 503]
/** The statuses after which R may have run the request. 0 means that the connection failed. */
const INTERRUPTED = [0, 502, 504]

/**
 * Dispatches `change` when `isLost` changes, and after each failed attempt to reach the session. Dispatches `refusal` with the
 * `url` and the `message` of each error from R or the front, and `poll` with the `headers` and the `body` of each poll.
 */
const connection = Object.assign(new EventTarget(), { isLost: false, attempts: 0 })
/** The functions that send the requests that wait, in their order. */
const held = new Set()

async function reconnect() {
  if (connection.isLost) return
  connection.isLost = true
  for (connection.attempts = 0; ; connection.attempts++) {
    connection.dispatchEvent(new Event('change'))
    const pause = connection.attempts < QUICK_ATTEMPTS ? RETRY_MS : SLOW_RETRY_MS
    await new Promise((resolve) => setTimeout(resolve, pause))
    if ((await frontStatus())?.savedBytes === null) break
  }
  connection.isLost = false
  connection.dispatchEvent(new Event('change'))
  const sends = [...held]
  held.clear()
  for (const send of sends) send()
}

/** Returns the status of the session's front, or undefined if it does not respond. */
async function frontStatus() {
  try {
    const response = await fetch('.atelier/status', { signal: AbortSignal.timeout(10_000) })
    return response.ok ? await response.json() : undefined
  } catch {
    return undefined
  }
}

/** The requests with input that have no response yet, by their method. Only the first one of each list is under way. */
const inputs = { console_input: [], process_write_stdin: [] }

window.XMLHttpRequest = class extends XMLHttpRequest {
  #opened = []
  #headers = []
  #body
  /** `poll` for R's events, `call` for requests to R, and undefined for all others. */
  #kind
  /** The list in `inputs` to which the request belongs, if any. */
  #queue

  constructor() {
    super()
    // The first listener, so that it can hide a failure from RStudio.
    this.addEventListener('readystatechange', (event) => {
      if (this.readyState !== this.DONE) return
      if (this.#kind !== undefined && this.responseText.startsWith('{"error":')) {
        const detail = { url: this.responseURL, ...JSON.parse(this.responseText).error }
        connection.dispatchEvent(new CustomEvent('refusal', { detail }))
      }
      if (!this.#mayRepeat()) return this.#leaveQueue()
      event.stopImmediatePropagation()
      this.#hold()
    })
  }

  open(...opened) {
    const { pathname } = new URL(opened[1], location.href)
    const [, place, method] = /^\/s\/[^/]+\/(events|rpc)\/(\w+)/.exec(pathname) ?? []
    this.#kind = opened[2] === false ? undefined : { events: 'poll', rpc: 'call' }[place]
    this.#queue = this.#kind && inputs[method]
    this.#opened = opened
    this.#headers = []
    super.open(...opened)
  }

  setRequestHeader(...header) {
    this.#headers.push(header)
    super.setRequestHeader(...header)
  }

  send(body) {
    this.#body = body
    const detail = { headers: this.#headers, body }
    if (this.#kind === 'poll') connection.dispatchEvent(new CustomEvent('poll', { detail }))
    if (this.#queue === undefined || this.#queue.push(this) === 1) this.#sendOrHold()
  }

  abort() {
    held.delete(this.#sendAgain)
    this.#kind = undefined
    this.#leaveQueue()
    super.abort()
  }

  #sendOrHold() {
    if (this.#kind !== undefined && connection.isLost) this.#hold()
    else super.send(this.#body)
  }

  #hold() {
    held.add(this.#sendAgain)
    void reconnect()
  }

  #sendAgain = () => {
    super.open(...this.#opened)
    for (const header of this.#headers) super.setRequestHeader(...header)
    super.send(this.#body)
  }

  /** A poll can always be repeated, because it names the last event that arrived. R must not run a call twice. */
  #mayRepeat() {
    if (this.#kind === undefined) return false
    if (REFUSED.includes(this.status)) return true
    return this.#kind === 'poll' && INTERRUPTED.includes(this.status)
  }

  /** Sends the next input. It takes along the keys behind it, so that a slow network does not hold a terminal back. */
  #leaveQueue() {
    const queue = this.#queue ?? []
    const at = queue.indexOf(this)
    if (at >= 0) queue.splice(at, 1)
    if (at !== 0 || queue.length === 0) return
    while (queue === inputs.process_write_stdin && queue.length > 1) {
      const bodies = joinKeys(queue[0].#body, queue[1].#body)
      if (bodies === undefined) break
      const [emptied] = queue.splice(1, 1)
      ;[queue[0].#body, emptied.#body] = bodies
      emptied.#sendOrHold()
    }
    queue[0].#sendOrHold()
  }
}

/** Moves the text of the second request to the first one, and returns both. Returns undefined unless both are text for one terminal. */
function joinKeys(...bodies) {
  const calls = bodies.map((body) => JSON.parse(body))
  const [[terminal, first], [other, second]] = calls.map(({ params }) => params)
  const isText = (input) => typeof input?.text === 'string' && !input.interrupt
  if (terminal !== other || !isText(first) || !isText(second)) return undefined
  first.text += second.text
  second.text = ''
  return calls.map((call) => JSON.stringify(call))
}
