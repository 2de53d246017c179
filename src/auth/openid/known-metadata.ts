/** Keeps the metadata of an identity provider. Until the provider responds, all callers wait for the same request. */
export class KnownMetadata<Metadata> {
  readonly #read: (place: string) => Promise<Metadata>
  /** `readAt` is in ms of the monotonic clock, and Infinity until the provider responds. */
  #cache: { place: string; readAt: number; metadata: Promise<Metadata> } | undefined

  constructor(read: (place: string) => Promise<Metadata>) {
    this.#read = read
  }

  /** Returns the metadata at this place, at most `age` ms old. */
  async at(place: string, age: number): Promise<Metadata> {
    const known = this.#cache
    if (known?.place === place && performance.now() - known.readAt < age) return known.metadata
    const asked = { place, readAt: Infinity, metadata: this.#read(place) }
    this.#cache = asked
    try {
      const metadata = await asked.metadata
      asked.readAt = performance.now()
      return metadata
    } catch (error) {
      this.#cache = undefined
      throw error
    }
  }
}
