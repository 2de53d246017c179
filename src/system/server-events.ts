import { createParser } from 'eventsource-parser'

export interface ServerEvent {
  readonly event: string
  readonly data: string
}

/** Yields the events of a response of `fetch`, like `parseServerEvents`. */
export async function* serverEvents({ body }: Response): AsyncGenerator<ServerEvent> {
  if (body !== null) yield* parseServerEvents(chunksOf(body))
}

/** Yields the events in a body as fast as the caller reads them. An incomplete event at the end is dropped. */
export async function* parseServerEvents(
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<ServerEvent> {
  const events: ServerEvent[] = []
  const parser = createParser({
    onEvent: ({ event = 'message', data }) => events.push({ event, data }),
  })
  const decoder = new TextDecoder()
  for await (const chunk of body) {
    parser.feed(decoder.decode(chunk, { stream: true }))
    yield* events.splice(0)
  }
}

/** Safari cannot iterate over a stream. */
async function* chunksOf(body: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = body.getReader()
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) yield part.value
  } finally {
    await reader.cancel().catch(() => undefined)
  }
}
