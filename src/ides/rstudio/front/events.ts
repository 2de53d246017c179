/** Matches the address of a program that listens on the session's host, and captures the port. */
const LOCAL_URL = /^http:\/\/(?:127\.0\.0\.1|localhost|0\.0\.0\.0|\[::1\]):(\d+)(?:\/|$|(?=[?#]))/
/** RStudio's complaint if there is no Quarto at all. With an old Quarto, it names the version. */
const NO_QUARTO = 'Quarto CLI version  is installed'

export interface ClientEvent {
  readonly type: string
  readonly data: unknown
}

/**
 * Adapts the JSON of R's events. Addresses of Shiny and other apps lead through Atelier, which RStudio Server does itself
 * but the rsession without it does not. The warning about a missing Quarto is dropped, because Render says so to the users
 * who need it. `onPreview` gets the events that may announce a preview.
 */
export function adaptEvents(json: string, onPreview?: (event: ClientEvent) => void): string {
  if (!['http:', NO_QUARTO, '_completed'].some((text) => json.includes(text))) return json
  const body = JSON.parse(json) as { result?: unknown }
  if (!Array.isArray(body.result)) return json
  const events = body.result as ClientEvent[]
  for (const event of events) onPreview?.(event)
  return JSON.stringify({ ...body, result: events.map(adaptEvent) })
}

function adaptEvent(event: ClientEvent): ClientEvent {
  const { type, data } = event
  if (typeof data !== 'object' || data === null) return event
  if (
    type === 'show_warning_bar' &&
    'message' in data &&
    String(data.message).startsWith(NO_QUARTO)
  ) {
    // The page acknowledges events by their ids, so an empty one takes its place.
    return { ...event, type: 'console_output', data: { text: '', console: '' } }
  }
  // The page itself leads a new window to the app's own address.
  if (type === 'browse_url' || !('url' in data) || typeof data.url !== 'string') return event
  return { ...event, data: { ...data, url: data.url.replace(LOCAL_URL, 'p/$1/') } }
}
