// A job writes its warnings to its output (scripts/messages.sh), because that reaches the node from every back end. The user's
// program can write such lines too, so warnings are only for display. A record in the home would fail on a full disk, and need
// a file server for each job.

const MARK = 'atelier: Warning: '
const MAX_WARNINGS = 10
const MAX_LINE_LENGTH = 1000

/** Finds the warnings in output that arrives in pieces. */
export class WarningScanner {
  readonly #warnings = new Set<string>()
  /** The beginning of each stream's unfinished line. */
  readonly #unfinished = new Map<string, string>()

  /** Each different warning so far, up to a limit. */
  get warnings(): readonly string[] {
    return [...this.#warnings]
  }

  /** Prepares for streams that begin again. */
  rewind(): void {
    this.#unfinished.clear()
  }

  /** Takes the next piece of a stream. */
  take(stream: string, piece: string): void {
    const text = (this.#unfinished.get(stream) ?? '') + piece
    const end = text.lastIndexOf('\n') + 1
    this.#unfinished.set(stream, text.slice(end, end + MAX_LINE_LENGTH))
    if (!text.includes(MARK)) return
    for (const line of text.slice(0, end).split('\n')) {
      if (!line.startsWith(MARK) || this.#warnings.size === MAX_WARNINGS) continue
      this.#warnings.add(
        line
          .slice(MARK.length, MAX_LINE_LENGTH)
          .replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ')
          .trim(),
      )
    }
  }
}

/** Returns the warnings in a whole output. */
export function warningsIn(output: string): readonly string[] {
  const scanner = new WarningScanner()
  scanner.take('', `${output}\n`)
  return scanner.warnings
}

/** Returns the change that adds warnings to a job; undefined if it has them all. After a restart, a node finds them again. */
export function newWarnings(
  { warnings: stored = [] }: { readonly warnings?: readonly string[] },
  found: readonly string[] = [],
): { readonly warnings: readonly string[] } | undefined {
  const warnings = [...new Set([...stored, ...found])].slice(0, MAX_WARNINGS)
  return warnings.length > stored.length ? { warnings } : undefined
}
