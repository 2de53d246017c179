import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { FULL_DISK_TAG } from '../../service/job.ts'
import { JobDirectory } from './job-directory.ts'
import { PrivateDirectories } from './job-files.ts'
import { diskProblem } from './start-needs.ts'
import { cgroupOfScratch } from './tracking-cgroups.ts'

const JOB_ID = /^[0-9a-z]{12}$/

/** A folder with the directories of jobs, and with their private directories. */
export class JobPlace {
  readonly path: string
  readonly directories: PrivateDirectories

  constructor(path: string) {
    this.path = path
    this.directories = new PrivateDirectories({ root: join(path, 'run') })
  }

  directoryOf(id: string): JobDirectory {
    return new JobDirectory(join(this.path, id))
  }

  /** Returns the ids of the stored jobs, and removes incomplete directories. */
  storedIds(): string[] {
    const names = readdirSync(this.path)
    for (const name of names) if (name.startsWith('.')) this.directoryOf(name).remove()
    return names.filter((name) => JOB_ID.test(name))
  }
}

/**
 * Decides where a job keeps its files: below the scratch path, or in /run while that disk is full. Only the jobs with
 * which users free space get /run, because the system needs that memory.
 */
export class JobPlaces {
  readonly onDisk: JobPlace
  /** Undefined without root. */
  readonly #inMemory: JobPlace | undefined

  constructor({ scratchPath, ownUid }: { readonly scratchPath: string; readonly ownUid: number }) {
    this.onDisk = new JobPlace(scratchPath)
    this.#inMemory = ownUid === 0 ? new JobPlace(`/run/${cgroupOfScratch(scratchPath)}`) : undefined
  }

  existing(): readonly JobPlace[] {
    const inMemory = this.#inMemory
    return inMemory && existsSync(inMemory.path) ? [this.onDisk, inMemory] : [this.onDisk]
  }

  /** Returns the place for a new job. Throws the errors of node:fs. */
  choose(tags: readonly string[]): JobPlace {
    const needsMemory = tags.includes(FULL_DISK_TAG) && diskProblem(this.onDisk.path) !== null
    if (!needsMemory || this.#inMemory === undefined) return this.onDisk
    this.#inMemory.directories.prepare()
    return this.#inMemory
  }
}
