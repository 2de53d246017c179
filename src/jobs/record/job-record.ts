import { dirname } from 'node:path'
import { type JobProgramsDeps, programsFile, readNotes } from '../command/job-programs.ts'
import {
  describeChanges,
  mergeRuns,
  parseDigests,
  parseManifest,
  type WhatRan,
} from './manifests.ts'

/** A sweep is compared in at most so many versions, because each needs files to be read. */
const MAX_VERSIONS = 20

interface RecordedJob {
  readonly id: string
  readonly createdAt: Date
  readonly startedAt: Date | null
  readonly textDigest?: string | null | undefined
}

/** Jobs of a sweep that have run the same code. */
export interface CodeVersion {
  readonly jobs: readonly string[]
  /** How it differs from the first version. */
  readonly changes: readonly string[]
}

/** Reads what the jobs of one user have noted in that user's home, each file once. Its methods throw LAUNCHER_UNAVAILABLE. */
export class JobRecords {
  readonly #user: string
  readonly #deps: JobProgramsDeps
  readonly #days = new Map<string, ReturnType<typeof parseDigests>>()
  #home: Promise<string> | undefined

  constructor(user: string, deps: JobProgramsDeps) {
    this.#user = user
    this.#deps = deps
  }

  async whatRan(job: RecordedJob): Promise<WhatRan> {
    const folder = `${dirname(await this.#recordOf(job))}/manifests`
    let ran: WhatRan = { text: job.textDigest ?? undefined }
    for (const [kind, digest] of await this.#digestsOf(job)) {
      const text = await readNotes(this.#user, `${folder}/${digest}`, this.#deps)
      if (text !== '') ran = { ...ran, ...parseManifest(kind, text) }
    }
    return ran
  }

  /** Groups the jobs that have started by what they ran, in the order of their starts. */
  async versions(jobs: readonly RecordedJob[]): Promise<readonly CodeVersion[]> {
    const started = jobs.filter(({ startedAt }) => startedAt !== null)
    const byDigests = new Map<string, RecordedJob[]>()
    for (const job of started.toSorted((a, b) => Number(a.startedAt) - Number(b.startedAt))) {
      const key = JSON.stringify([job.textDigest, ...(await this.#digestsOf(job))])
      const group = byDigests.get(key) ?? []
      group.push(job)
      byDigests.set(key, group)
    }
    const versions: { jobs: string[]; ran: WhatRan }[] = []
    for (const group of [...byDigests.values()].slice(0, MAX_VERSIONS)) {
      const ran = await this.whatRan(group[0] as RecordedJob)
      const ids = group.map(({ id }) => id)
      // A job that has just started, or has failed early, has noted only a part.
      const same = versions.find((version) => describeChanges(version.ran, ran).length === 0)
      if (same === undefined) versions.push({ jobs: ids, ran })
      else Object.assign(same, { jobs: [...same.jobs, ...ids], ran: mergeRuns(same.ran, ran) })
    }
    return versions.map(({ jobs: ids, ran }) => ({
      jobs: ids,
      changes: describeChanges(versions[0]?.ran ?? ran, ran),
    }))
  }

  async #digestsOf(job: RecordedJob) {
    if (job.startedAt === null) return []
    const path = await this.#recordOf(job)
    const day = this.#days.get(path) ?? parseDigests(await readNotes(this.#user, path, this.#deps))
    this.#days.set(path, day)
    return [...(day.get(job.id) ?? [])]
  }

  async #recordOf({ createdAt }: RecordedJob): Promise<string> {
    this.#home ??= this.#deps.homeOf(this.#user)
    return programsFile(await this.#home, createdAt)
  }
}
