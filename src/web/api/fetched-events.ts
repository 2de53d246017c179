import type { Source } from '../live/reconnecting-source.ts'
import { serverEvents } from '../../system/server-events.ts'

/** Reads the server's events from a response, as an EventSource does. Every end but `close()` is an "error". */
export function fetchedEvents(open: (signal: AbortSignal) => Promise<Response>): Source {
  const listeners = new EventTarget()
  const closed = new AbortController()
  const emit = (type: string, data?: string): void => {
    if (!closed.signal.aborted) listeners.dispatchEvent(new MessageEvent(type, { data }))
  }
  const read = async (): Promise<void> => {
    const response = await open(closed.signal)
    if (!response.ok) return
    emit('open')
    for await (const { event, data } of serverEvents(response)) emit(event, data)
  }
  const lost = () => emit('error')
  read().then(lost, lost)
  return {
    addEventListener: (type, listener) =>
      listeners.addEventListener(type, (event) => listener(event as MessageEvent)),
    close: () => closed.abort(),
  }
}
