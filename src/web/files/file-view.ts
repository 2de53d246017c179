export interface FileEntry {
  readonly name: string
  /** Does not begin with a slash if the path is not text. */
  readonly path: string
  readonly kind: 'directory' | 'file' | 'other'
  /** In bytes; null if the entry has no size. */
  readonly size: number | null
  /** ISO 8601; null if unknown. */
  readonly modifiedAt: string | null
}

export interface FolderView {
  /** Absolute. */
  readonly path: string
  /** The parent folder; null for the root. */
  readonly parent: string | null
  readonly entries: readonly FileEntry[]
  /** True if `entries` is not complete. */
  readonly more: boolean
}
