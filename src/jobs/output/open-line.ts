import { visibleLine, withoutSequences } from './redrawn-line.ts'

const LINE_END = 10
/** Enough to know whether a terminal shows anything in the line, in bytes. */
const END = 1024

export class OpenLine {
  #end = Buffer.alloc(0)

  /** Processes the next bytes of the output. */
  push(bytes: Buffer): void {
    const begin = bytes.lastIndexOf(LINE_END) + 1
    const added = bytes.subarray(Math.max(begin, bytes.length - END))
    const all = begin > 0 ? added : Buffer.concat([this.#end, added])
    // Copied, so that it does not keep a large piece of output in memory.
    this.#end = Buffer.from(all.subarray(Math.max(0, all.length - END)))
  }

  /**
   * True if a terminal would show this text in the same line as the text before. A program can first
   * clear the line, as progress bars do to make room for a message.
   */
  isContinuedBy(bytes: Buffer): boolean {
    if (
      this.#end.length === 0 ||
      bytes.length === 0 ||
      /^\r?\n/.test(bytes.toString('latin1', 0, 2))
    )
      return false
    return withoutSequences(visibleLine(this.#end.toString('utf8'))).trim() !== ''
  }
}
