import { REQUEST } from '../service/protocol.ts'
import type { z } from 'zod'
import { outputResponse, statusResponse, usageResponse } from './responses.ts'
import type { Conversation } from './conversation.ts'
import type { Jobs } from './jobs.ts'
import { parseResponse, type Message, type ConformanceRequest } from './message.ts'
import { expect } from './verdict.ts'

class AnswerStream<S extends z.ZodType> {
  readonly requestId: number
  readonly #deps

  /** Sends the request. */
  constructor(deps: {
    plugin: Conversation
    question: ConformanceRequest
    schema: S
    what: string
  }) {
    this.#deps = deps
    this.requestId = deps.plugin.send({ ...deps.question, cancel: false })
  }

  /** Returns the responses so far. Throws CheckFailure if one is invalid, and NotSupported if the plugin reports that. */
  reported(): z.output<S>[] {
    return this.raw().map((message) => parseResponse(message, this.#deps.schema, this.#deps.what))
  }

  /** Returns the responses so far without validation. */
  raw(): readonly Message[] {
    return this.#deps.plugin.responses(this.requestId)
  }

  /** Waits until the responses satisfy `isIt`. */
  async until(isIt: (reported: z.output<S>[]) => boolean, what: string): Promise<z.output<S>[]> {
    return this.#deps.plugin.until(() => {
      const reported = this.reported()
      return isIt(reported) ? reported : undefined
    }, what)
  }

  /** Closes the stream like a Launcher. */
  cancel(): void {
    this.#deps.plugin.sendAs(this.requestId, { ...this.#deps.question, cancel: true })
  }
}

export interface StreamDeps {
  readonly plugin: Conversation
  readonly jobs: Jobs
}

/** Streams the status of a job, or of all jobs (`*`). `more` contains additional fields of the request. */
export function statusStream({ plugin, jobs }: StreamDeps, id: string, more: object = {}) {
  const question = jobs.about(REQUEST.status, id, more)
  return new AnswerStream({ plugin, question, schema: statusResponse, what: 'a job status' })
}

export function usageStream({ plugin, jobs }: StreamDeps, id: string) {
  const question = jobs.about(REQUEST.usage, id)
  return new AnswerStream({
    plugin,
    question,
    schema: usageResponse,
    what: 'the resource usage of a job',
  })
}

/** Streams the output of a job: 0 for stdout, 1 for stderr, 2 for both. */
export function outputStream({ plugin, jobs }: StreamDeps, id: string, outputType: 0 | 1 | 2) {
  const question = jobs.about(REQUEST.output, id, { outputType })
  return new AnswerStream({ plugin, question, schema: outputResponse, what: 'the output of a job' })
}

/** Waits for the end of an output stream, and returns all of its responses. */
export function untilComplete(stream: AnswerStream<typeof outputResponse>) {
  return stream.until((all) => all.at(-1)?.complete === true, 'the end of the output')
}

/** Returns the complete output of a job. */
export async function wholeOutput(
  deps: StreamDeps,
  id: string,
  outputType: 0 | 1 | 2,
): Promise<string> {
  const reported = await untilComplete(outputStream(deps, id, outputType))
  const before = reported.slice(0, -1)
  expect(!before.some(({ complete }) => complete), 'The output continues after `complete`.')
  return reported.map(({ output }) => output).join('')
}

/** Throws CheckFailure unless these numbers are consecutive, starting from 0, or from 1 as in Posit's SDKs. */
export function expectCounting(numbers: readonly number[], what: string): void {
  const [first = 0] = numbers
  const counts = first <= 1 && numbers.every((number, index) => number === first + index)
  expect(
    counts,
    `${what} must increase by one each time, but the values are ${numbers.join(', ')}.`,
  )
}
