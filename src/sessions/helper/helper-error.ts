import { AtelierError } from '../../errors.ts'

/** A user's helper does not answer. The message says why, and is the same on all pages. */
export class HelperUnavailable extends AtelierError {
  /** True while the helper is starting. */
  readonly isPending: boolean

  /** `status` is what the cluster says about the helper's run. */
  constructor(facts: { cluster: string; isPending: boolean; status: string }) {
    const { cluster, isPending, status } = facts
    const what = `Atelier reads your files through a small job on ${cluster}`
    const sentences = isPending
      ? [`${what}, which is starting.`, status]
      : [`${what}, which could not start.`, status && `Its last status: ${status}`]
    super('LAUNCHER_UNAVAILABLE', sentences.join(' ').trim())
    this.isPending = isPending
  }

  override toJSON(): ReturnType<AtelierError['toJSON']> {
    const { error } = super.toJSON()
    return { error: { ...error, ...(this.isPending && { pending: true }) } }
  }
}
