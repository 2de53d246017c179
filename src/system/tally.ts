/** Counts things by kind. Every kind starts at 0, so that graphs have no gaps. */
export class Tally<Kind extends string> {
  readonly #counts: Record<Kind, number>

  /** Counts `all` at once. */
  constructor(kinds: readonly Kind[], all: readonly Kind[] = []) {
    this.#counts = Object.fromEntries(kinds.map((kind) => [kind, 0])) as Record<Kind, number>
    for (const each of all) this.add(each)
  }

  get counts(): Readonly<Record<Kind, number>> {
    return this.#counts
  }

  add(kind: Kind): void {
    this.#counts[kind] += 1
  }
}
