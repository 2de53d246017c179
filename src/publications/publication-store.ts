import type { Origin } from '../audit/audit-event.ts'
import type { PackedFile } from '../system/files/pack.ts'
import type { Content, Crash, Problem, Publication, Version } from './publication.ts'

/** The bytes of a version are stored in parts of this size. It is part of the stored format. */
export const PART_BYTES = 128 * 1024

/** A version whose bytes are about to be stored. */
export interface Draft {
  readonly id: string
  readonly content: Content
  readonly files: readonly PackedFile[]
  /** What it counts towards the limit of its owner. */
  readonly bytes: number
  /** They replace those of the publication when it goes live, so that new readers never see an earlier version. */
  readonly readers?: readonly string[] | undefined
  /** Set if a schedule publishes it, so that only one node does. */
  readonly scheduledJob?: string | undefined
}

/** A publication with the user whose request changes it. The change fails if the publication has another owner by now. */
export interface Owned extends Pick<Publication, 'id' | 'user'> {
  readonly origin?: Origin | undefined
}

export interface PublicationChanges {
  readonly name?: string | undefined
  readonly readers?: readonly string[] | undefined
  readonly schedule?: string | null | undefined
  readonly scheduleShowsCode?: boolean | undefined
  readonly closedReason?: string | null | undefined
  readonly offeredTo?: string | null | undefined
}

/**
 * Stores publications. Every method throws DATABASE_UNAVAILABLE, and notifies the other nodes of a change. Those with an
 * `Owned` throw PUBLICATION_NOT_FOUND. `limit` is what all versions of a user may take, in bytes.
 */
export interface PublicationStore {
  /** Returns the publications with these ids, or all. */
  list(ids?: readonly string[]): Promise<readonly Publication[]>
  ofUser(user: string): Promise<readonly Publication[]>
  /** Returns the id of the user's publication with this name. If there is none, it creates one with `id`. */
  ensure(publication: Owned & Pick<Publication, 'name'>): Promise<string>
  /** Throws PUBLICATION_EXISTS if the name is taken. */
  change(publication: Owned, changes: PublicationChanges): Promise<void>
  /** Gives a publication to the user to whom it is offered, if `version` is still current. Throws PUBLICATION_EXISTS and LIMIT_REACHED. */
  accept(taken: Owned & { name: string; version: string | null }, limit: number): Promise<void>
  remove(publication: Owned): Promise<void>
  usedBytes(user: string): Promise<number>

  /** Returns false if the job has a version already. Throws LIMIT_REACHED. */
  addDraft(publication: Owned, draft: Draft, limit: number): Promise<boolean>
  addParts(version: string, firstPosition: number, parts: readonly Buffer[]): Promise<void>
  /** Removes a draft, and its publication if that has nothing else. */
  removeDraft(id: string, version: string): Promise<void>
  /** Makes a version the current one, and removes the oldest ones. With `onlyIfNext`, it must be the next one. */
  goLive(publication: Owned, version: string, limit: number, onlyIfNext?: boolean): Promise<void>
  /** Makes a version of an app the next one. */
  tryNext(publication: Owned, version: string): Promise<void>
  /** Gives up the next version, if it is still this one. */
  failNext(id: string, version: string, problem: Problem): Promise<void>
  /** Returns false if this run is known already, or the version is no longer current. */
  noteCrash(id: string, version: string, crash: Crash): Promise<boolean>

  /** Returns the versions that have been live, newest first. */
  versions(id: string): Promise<readonly Version[]>
  files(version: string): Promise<readonly PackedFile[] | undefined>
  /** Returns up to `count` parts from a position. */
  parts(version: string, firstPosition: number, count: number): Promise<readonly Buffer[]>

  /** Returns the newest successful job of each followed schedule, if it has not been handled. */
  newResults(): Promise<readonly { readonly id: string; readonly job: string }[]>
  /** Notes that a job has been handled, with the reason if it was not published. */
  noteResult(id: string, job: string, problem: Problem | null): Promise<void>

  /** Counts a visit, unless one with this key was counted in the last hour. */
  countVisit(id: string, key: string): Promise<void>
  /** Removes what killed nodes have left, and old keys of visits. */
  removeLeftovers(): Promise<void>
}
