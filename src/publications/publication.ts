import type { Framework } from '../ides/apps/published/published-run.ts'
import type { ClusterOptions } from '../launcher/cluster-options.ts'
import type { PackedFile } from '../system/files/pack.ts'

/** How readers see a version: as web pages, as a notebook, in the viewer of files, or as a running app. */
export const FORMS = ['pages', 'notebook', 'file', 'app'] as const

export type Form = (typeof FORMS)[number]

/** The number of versions that a publication keeps, as far as its owner's limit allows. */
export const KEPT_VERSIONS = 10

export const MAX_FILES = 20_000

/** How a published app runs. */
export interface AppSettings {
  readonly framework: Framework
  /** False if the file of the app has shown its framework. */
  readonly isNamed: boolean
  /** Set for the framework "command". */
  readonly command: string | null
  /** The folder that was copied. Its environment runs the app. */
  readonly folder: string
  /** The paths that are links to the project instead of copies, relative to the folder. */
  readonly live: readonly string[]
  readonly secrets: readonly string[]
  readonly python: string | null
  readonly r: string | null
  readonly profile: string | null
  readonly cluster: string | null
  readonly options: ClusterOptions | null
}

/** What a version is. It is stored as JSON, so a new field must be optional. */
export interface Content {
  readonly form: Form
  /** The file that readers see first, or that starts the app. */
  readonly entry: string
  /** The path that the owner has published; null for the record of a job. */
  readonly source: string | null
  /** True for a notebook with its code. */
  readonly hasCode?: true | undefined
  /** The job that it comes from. */
  readonly job?: { readonly id: string; readonly endedAt: string } | undefined
  readonly app?: AppSettings | undefined
}

export interface Version extends Content {
  readonly id: string
  /** Null until it has gone live. */
  readonly number: number | null
  readonly bytes: number
  /** In the format of ISO 8601. */
  readonly createdAt: string
}

/** A file of a version. The bytes of all its files are one sequence, in which this one begins at `offset`. */
export interface StoredFile extends PackedFile {
  readonly offset: number
}

/** A failure, for the owner. */
export interface Problem {
  readonly message: string
  /** The last lines of the app's output. */
  readonly log: string | null
  readonly at: string
}

/** The last failure of the current version of an app. */
export interface Crash extends Problem {
  /** Names the run of the session, so that several nodes count it once. */
  readonly run: string
  /** The number of failures in short succession. */
  readonly count: number
}

export interface Publication {
  /** Part of its address. It never changes, and is never used again. */
  readonly id: string
  readonly user: string
  /** Unique among the publications of its owner. */
  readonly name: string
  /** See audience.ts. */
  readonly readers: readonly string[]
  /** The users and `@groups` in the teams among its readers. */
  readonly teamMembers: readonly string[]
  /** What readers get; null before the first version. */
  readonly current: Version | null
  /** The version of an app that takes over once it answers. */
  readonly next: Version | null
  /** The schedule whose results become its versions. */
  readonly schedule: string | null
  readonly scheduleShowsCode: boolean
  /** Set while an administrator has closed it. */
  readonly closedReason: string | null
  /** The user who may take it over. */
  readonly offeredTo: string | null
  /** Why the last version has not gone live. */
  readonly problem: Problem | null
  readonly crash: Crash | null
  readonly visits: number
  readonly createdAt: Date
}

/** Returns the lasting address of a publication, below that of Atelier. */
export function publicationPath(id: string, rest = '/'): string {
  return `/p/${id}${rest}`
}

/** Returns the path of the page that describes a publication, and shows its notebook or file. */
export function publicationPage(id: string): string {
  return `/publications/${id}`
}
