import { createParser } from 'eventsource-parser'

export interface ServerEvent {
  readonly event: string
  readonly data: string
}

/**
 * Yields the events of a response as fast as the caller reads them. An incomplete event at the end is dropped. `onComment` is
 * for the comments with which the server keeps a quiet stream alive.
 */
export async function* serverEvents(
  { body }: Response,
  onComment = () => {},
): AsyncGenerator<ServerEvent> {
  if (body === null) return
  const events: ServerEvent[] = []
  const parser = createParser({
    onEvent: ({ event = 'message', data }) => events.push({ event, data }),
    onComment,
  })
  // Safari cannot iterate over a stream.
  const reader = body.pipeThrough(new TextDecoderStream()).getReader()
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      parser.feed(part.value)
      yield* events.splice(0)
    }
  } finally {
    await reader.cancel().catch(() => undefined)
  }
}
