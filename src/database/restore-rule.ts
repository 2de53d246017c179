/** How a restore keeps a table from giving back what was withdrawn after the backup. */
export type RestoreRule =
  /** The rows grant nothing, for the given reason. */
  | { readonly harmless: string }
  /** A function of carry-over.ts handles the table. */
  | { readonly step: string }
  /** The rows record what has ended or was used. Those of the replaced database are added, by this key. */
  | { readonly addLater: string }
  /** Rows that were removed since stay removed, and the others get their later values, by this key. */
  | { readonly followLater: string }
  /** If the replaced database is a later state of the backup, its rows stay as they are. They have this key. */
  | { readonly takeLater: string }
