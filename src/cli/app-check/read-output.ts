import { stripVTControlCharacters } from 'node:util'
import { z } from 'zod'
import { HINT_MARK, WAIT_MARK } from '../../ides/apps/front/protocol.ts'
import type { ServerEvent } from '../../system/server-events.ts'

const SHOWN_LINES = 20

const outputEvent = z.object({ output: z.string() })

/**
 * Reads the output of a session until it ends, and separates the remarks of the front from the last lines of the app. Never
 * throws, because a check also works without them.
 */
export async function readOutput(
  events: AsyncIterable<ServerEvent>,
  onWait: (line: string) => void,
) {
  const hints: string[] = []
  const waits: string[] = []
  let output: string[] = []
  const take = (line: string) => {
    if (line.startsWith(HINT_MARK)) hints.push(line.slice(HINT_MARK.length))
    else if (line.startsWith(WAIT_MARK)) {
      waits.push(line.slice(WAIT_MARK.length))
      onWait(line)
    } else if (line !== '') output = [...output, stripVTControlCharacters(line)].slice(-SHOWN_LINES)
  }
  let rest = ''
  try {
    for await (const { event, data } of events) {
      if (event !== 'message' || data === '') continue
      const lines = (rest + outputEvent.parse(JSON.parse(data)).output).split('\n')
      rest = lines.pop() ?? ''
      lines.forEach(take)
    }
  } catch {
    // What has arrived is used.
  }
  take(rest)
  return { hints, waits, output }
}
