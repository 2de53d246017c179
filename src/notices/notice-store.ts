import type { NewNotice, Notice } from './notice.ts'

/**
 * Stores the notices of administrators. Every method throws DATABASE_UNAVAILABLE if the database
 * does not respond. After each change, the store sends a hint of kind `notice` in a separate
 * statement after the commit.
 */
export interface NoticeStore {
  /** Returns current and future notices. */
  current(): Promise<readonly Notice[]>
  /** Returns all notices, including past ones. */
  all(): Promise<readonly Notice[]>
  insert(id: string, by: string, notice: NewNotice): Promise<Notice>
  /** Changes a notice; undefined if there is none with this id. */
  update(id: string, changes: Partial<NewNotice>): Promise<Notice | undefined>
  /** Deletes a notice; false if there is none with this id. */
  remove(id: string): Promise<boolean>
}
