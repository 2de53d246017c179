import { EventEmitter } from 'node:events'
import { customAlphabet } from 'nanoid'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { inOrder, isShown, type NewNotice, type Notice } from './notice.ts'
import type { NoticeStore } from './notice-store.ts'

const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)
/** Maximum time in ms until a change is read if its hint was lost. */
const READ_AGAIN_MS = 30_000

/**
 * Caches the notices, so that pages get them immediately. Emits `changed` when the visible notices
 * change.
 */
export class Notices extends EventEmitter<{ changed: [] }> {
  readonly #deps
  readonly #now: () => number
  #notices: readonly Notice[] = []
  #visibleKey = ''
  #readAt = -Infinity
  #reading: Promise<void> | undefined
  #again = false

  /** `now` is in ms since 1970. `automatic` returns Atelier's own notices, which are not stored. */
  constructor(deps: {
    store: NoticeStore
    log: Log
    now?: () => number
    automatic?: () => readonly Notice[]
  }) {
    super()
    this.setMaxListeners(0)
    this.#deps = deps
    this.#now = deps.now ?? (() => Date.now())
  }

  /** Returns the notices that are visible now, highest severity first. */
  visible(): readonly Notice[] {
    const now = this.#now()
    const stored = this.#notices.filter((notice) => isShown(notice, now))
    return inOrder([...stored, ...(this.#deps.automatic?.() ?? [])])
  }

  /** Returns all notices, including past and future ones. */
  async listNotices(): Promise<readonly Notice[]> {
    return inOrder(await this.#deps.store.all())
  }

  /** Creates a notice. Throws BAD_REQUEST if it ends before it begins. */
  async createNotice(by: string, notice: NewNotice): Promise<Notice> {
    checkTimes(notice.beginsAt ?? new Date(this.#now()), notice.endsAt)
    const created = await this.#deps.store.insert(newId(), by, notice)
    await this.#read()
    return created
  }

  /**
   * Changes a notice; users who dismissed it see it again. Throws NOTICE_NOT_FOUND, and BAD_REQUEST
   * like `createNotice`.
   */
  async changeNotice(id: string, changes: Partial<NewNotice>): Promise<Notice> {
    const before = (await this.#deps.store.all()).find((each) => each.id === id)
    if (before === undefined) throw new AtelierError('NOTICE_NOT_FOUND')
    const { beginsAt = before.beginsAt, endsAt = before.endsAt } = changes
    checkTimes(beginsAt ?? new Date(this.#now()), endsAt)
    const changed = await this.#deps.store.update(id, changes)
    if (changed === undefined) throw new AtelierError('NOTICE_NOT_FOUND')
    await this.#read()
    return changed
  }

  /** Removes a notice, and returns it. Throws NOTICE_NOT_FOUND. */
  async removeNotice(id: string): Promise<Notice> {
    const notice = (await this.#deps.store.all()).find((stored) => stored.id === id)
    if (notice === undefined || !(await this.#deps.store.remove(id)))
      throw new AtelierError('NOTICE_NOT_FOUND')
    await this.#read()
    return notice
  }

  /** Handles the hint that another node has changed a notice. */
  changed(): void {
    this.resync()
  }

  /** Reads all notices again. */
  resync(): void {
    this.#read().catch((error: unknown) =>
      this.#deps.log.warn({ err: error }, 'cannot read the notices'),
    )
  }

  /**
   * Emits `changed` if notices have begun or ended. Also reads the notices again if hints may have
   * been lost.
   */
  async look(): Promise<void> {
    if (performance.now() - this.#readAt > READ_AGAIN_MS) await this.#read()
    this.#notify()
  }

  // A read in progress may have begun before the change, so read once more after it.
  #read(): Promise<void> {
    if (this.#reading !== undefined) this.#again = true
    this.#reading ??= this.#readNow().finally(() => (this.#reading = undefined))
    return this.#reading
  }

  async #readNow(): Promise<void> {
    do {
      this.#again = false
      this.#notices = await this.#deps.store.current()
      this.#readAt = performance.now()
    } while (this.#again)
    this.#notify()
  }

  #notify(): void {
    const shown = this.visible()
      .map(({ id, version }) => `${id}.${version}`)
      .join()
    if (shown === this.#visibleKey) return
    this.#visibleKey = shown
    this.emit('changed')
  }
}

function checkTimes(beginsAt: Date, endsAt: Date | null): void {
  if (endsAt !== null && endsAt <= beginsAt) {
    throw new AtelierError('BAD_REQUEST', 'until: must be later than from.')
  }
}
