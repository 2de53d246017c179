import { open } from 'node:fs/promises'
import { ignoring } from '../../../errors.ts'
import type { OutputType } from '../kit/output-response.ts'
import { readAt } from './job-files.ts'

/** The number of bytes per read. */
const CHUNK = 65_536

/** The size of one output at the moment when the job switched to the other. */
interface Mark {
  readonly stream: OutputType
  readonly end: number
}

/**
 * Reads the order of a job's two outputs while it grows. drain-output.pl writes each mark before the text that follows it. So
 * text after the last mark belongs to a single stream.
 */
export class OrderMarks {
  readonly #path: string
  #position = 0

  constructor(path: string) {
    this.#path = path
  }

  /** Yields the marks that are new since the last call. A job without the file has none. Throws the errors of node:fs. */
  async *read(): AsyncGenerator<Mark> {
    for (let text = await this.#next(); text !== ''; text = await this.#next()) {
      for (const [, stream, end] of text.matchAll(/^(stdout|stderr) (\d{1,15})$/gm)) {
        yield { stream: stream as OutputType, end: Number(end) }
      }
    }
  }

  /** Returns the next whole lines. */
  async #next(): Promise<string> {
    const file = await open(this.#path).catch(ignoring('ENOENT'))
    if (!file) return ''
    try {
      const bytes = await readAt(file, this.#position, CHUNK)
      const length = bytes.lastIndexOf('\n') + 1
      this.#position += length
      return bytes.toString('latin1', 0, length)
    } finally {
      await file.close()
    }
  }
}
