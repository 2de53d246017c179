import { chmodSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import type { Event, Recorder } from '../history.ts'

type Word = Event<'journal'>['says']

/** The file in which the programs of the lab say what they do. */
export class Journal {
  readonly #recorder: Recorder
  readonly #words = new Set<string>()
  #descriptor = -1
  #rest = ''

  constructor(recorder: Recorder) {
    this.#recorder = recorder
  }

  start(file: string): void {
    writeFileSync(file, '')
    chmodSync(file, 0o666)
    this.#descriptor = openSync(file, 'r')
  }

  /** Returns true if a program has said one of these words. */
  hasReported(program: string, ...words: readonly Word[]): boolean {
    this.read()
    return words.some((word) => this.#words.has(`${program} ${word}`))
  }

  /** Adds the new lines to the history. */
  read(): void {
    const lines = (this.#rest + readFileSync(this.#descriptor, 'utf8')).split('\n')
    this.#rest = lines.pop() ?? ''
    for (const line of lines) {
      const [seconds, program = '', says, ...words] = line.split(' ')
      const at = Math.round(Number(seconds) * 1000) - this.#recorder.origin
      this.#recorder.add('journal', { program, says: says as Word, words }, at)
      this.#words.add(`${program} ${says}`)
    }
  }
}
