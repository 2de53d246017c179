import type { Source } from '../live/reconnecting-source.ts'

/** Reads the server's events from a response, as an EventSource does. Every end but `close()` is an "error". */
export function fetchedEvents(open: (signal: AbortSignal) => Promise<Response>): Source {
  const listeners = new EventTarget()
  const closed = new AbortController()
  const emit = (type: string, data?: string): void => {
    if (!closed.signal.aborted) listeners.dispatchEvent(new MessageEvent(type, { data }))
  }
  const read = async (): Promise<void> => {
    const { ok, body } = await open(closed.signal)
    if (!ok || body === null) return
    emit('open')
    const reader = body.pipeThrough(new TextDecoderStream()).getReader()
    let rest = ''
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const events = (rest + part.value).split('\n\n')
      rest = events.pop() ?? ''
      for (const event of events) {
        // The data is one line of JSON, and the last field.
        const data = /(?:^|\n)data: (.*)/s.exec(event)?.[1]
        if (data !== undefined) emit(/^event: (.*)/.exec(event)?.[1] ?? 'message', data)
      }
    }
  }
  const lost = () => emit('error')
  read().then(lost, lost)
  return {
    addEventListener: (type, listener) =>
      listeners.addEventListener(type, (event) => listener(event as MessageEvent)),
    close: () => closed.abort(),
  }
}
