// A helper outlives upgrades of the nodes by some minutes, so add to this protocol, and never change what is here.
import type { Framework } from '../ides/apps/published/published-run.ts'
import type { Form } from '../publications/publication.ts'
import type { PackedFile } from '../system/files/pack.ts'

/** A page of a folder to list. */
export interface FolderQuery {
  /** The default is the home directory. */
  readonly path?: string | undefined
  readonly offset: number
  readonly limit: number
  readonly sort: 'name' | 'size' | 'modifiedAt'
  readonly descending: boolean
  /** Whether to list names that begin with a dot. */
  readonly hidden: boolean
  /** Text that the names must contain. */
  readonly filter: string
}

/** A folder with its name for people and its path for the API. */
export interface NamedPath {
  readonly name: string
  readonly path: string
}

/** An entry of a folder. */
export interface FileEntry extends NamedPath {
  readonly kind: 'directory' | 'file' | 'other'
  readonly size: number
  readonly modifiedAt: string
  readonly link: boolean
}

/** A page of a folder. */
export interface FolderPage {
  readonly path: string
  readonly parent: string | null
  readonly trail: readonly NamedPath[]
  readonly writable: boolean
  /** In bytes, if the folder is on another disk than the home. */
  readonly disk?: { readonly used: number; readonly free: number } | undefined
  /** True if the folder is the user's home, and other accounts can enter it. */
  readonly isOpenHome?: boolean | undefined
  readonly total: number
  readonly more: boolean
  readonly entries: readonly FileEntry[]
}

/** The place of an upload: its folder, the name in it, and the id that the client has chosen. */
export interface UploadLocation {
  readonly id: string
  readonly folder: string
  readonly name: string
}

/** A part of an upload. */
export interface UploadPart extends UploadLocation {
  readonly offset: number
  /** The size of the whole file. */
  readonly size: number
  /** Whether to replace a file that exists: `bin` puts it into the bin, and true overwrites it. */
  readonly replace: boolean | 'bin'
  /** In ms since 1970. */
  readonly modifiedAt?: number | undefined
}

/** Small files that arrive together in a pack, whose head lists them as `SmallFile`. */
export type SmallUploads = Pick<UploadPart, 'folder' | 'replace'>

export type SmallFile = Pick<UploadPart, 'name' | 'size' | 'modifiedAt'>

/** The most that one pack of small files may have. */
export const SMALL_UPLOADS = { files: 1000, bytes: 16 * 1024 * 1024 } as const

/** The result for one of several paths: its new path, or the problem. */
export interface Moved {
  readonly path: string
  readonly newPath: string | null
  readonly problem: string | null
  /** The error code of the problem. */
  readonly code: string | null
  /** What the user should know about a move that has succeeded. */
  readonly note?: string | undefined
}

/** An entry of the bin. */
export interface BinEntry extends NamedPath {
  readonly kind: FileEntry['kind']
  readonly size: number
  /** Where it was. */
  readonly from: string
  readonly removedAt: string
}

/** A page of the bin to list. */
export interface BinQuery {
  /** A folder that may have another bin than the home. */
  readonly near?: string | undefined
  readonly offset?: number
  readonly limit?: number
  /** Text that the name or the earlier path must contain. */
  readonly filter?: string
}

export interface BinPage {
  readonly items: readonly BinEntry[]
  /** The number of entries on all pages. */
  readonly total: number
}

/** Entries of the bin to delete for good. */
export interface Erasure extends Paths {
  /** Entries that were removed after this time stay. */
  readonly removedUntil?: string | undefined
}

/** A removed session whose saved state goes to the bin. */
export interface SessionRemoval {
  readonly id: string
  readonly name?: string | null
  /** What a restore needs to create the session again. */
  readonly settings?: object
  /** Whether to delete the state without the bin. */
  readonly forGood?: boolean
}

/** Several files or folders. */
export interface Paths {
  readonly paths: readonly string[]
}

/** Files or folders to remove. */
export interface Removal extends Paths {
  /** Whether to delete them without the bin. */
  readonly forGood: boolean
}

/** Entries of the bin to restore. */
export interface Restoration extends Paths {
  /** Whether an entry whose path is taken gets a number in its name. */
  readonly keepBoth?: boolean
}

/** Files or folders to move or copy into a folder. */
export interface Relocation extends Paths {
  readonly folder: string
  /** What to do if the folder has an entry with the same name. `replace` puts that entry into the bin. */
  readonly ifExists: 'refuse' | 'keepBoth' | 'replace'
}

/** A shell script to run in the home directory, with additional variables. */
export interface Script {
  readonly script: string
  readonly environment: Readonly<Record<string, string>>
}

/** A file or folder to publish. */
export interface PackQuery {
  readonly path: string
  /** Whether a notebook keeps its code. */
  readonly showsCode: boolean
  /** Makes the path an app of this framework. */
  readonly framework?: Framework | undefined
  /** What an app uses in its project instead of a copy: absolute, or relative to its folder. */
  readonly live: readonly string[]
  /** Set for the result of a job, in ms since 1970. The file must be complete, and unchanged since then. */
  readonly jobEndedAt?: number | undefined
  /** True to get only the head. */
  readonly isPreview?: boolean
}

/** What a publication gets of a path. */
export interface PackHead {
  readonly form: Form
  readonly entry: string
  /** The real path of the folder to which all other paths are relative. */
  readonly folder: string
  readonly framework?: Framework | undefined
  readonly live: readonly string[]
  /** Some of the paths that are not copied, although readers or the app may miss them. */
  readonly leftOut: readonly string[]
  readonly files: readonly PackedFile[]
}
