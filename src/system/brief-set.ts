interface Link<T> {
  readonly value: T
  before: Link<T> | undefined
  after: Link<T> | undefined
}

/**
 * A collection for values that live as briefly as a request. A Map or Set refers to deleted values from its earlier
 * tables, so V8 copies each request into the old generation, which it then collects again and again.
 */
export class BriefSet<T> {
  #last: Link<T> | undefined

  /** Adds a value until the returned function is called. Further calls do nothing. */
  add(value: T): () => void {
    const link: Link<T> = { value, before: this.#last, after: undefined }
    if (this.#last) this.#last.after = link
    this.#last = link
    return () => {
      const { before, after } = link
      if (before) before.after = after
      if (after) after.before = before
      else if (this.#last === link) this.#last = before
      link.before = link.after = undefined
    }
  }

  /** Returns a copy, so that callers may remove values. */
  values(): T[] {
    const values: T[] = []
    for (let link = this.#last; link; link = link.before) values.push(link.value)
    return values
  }
}
