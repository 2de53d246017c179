import * as fs from 'node:fs'
import { basename, join } from 'node:path'
import type { LostWorkspace } from './protocol.ts'
import { cannotWrite, type SessionState } from './session-state.ts'

/** The file with R's variables. R writes it under another name and renames it, on a full disk even if it is incomplete. */
const VARIABLES = 'environment'
/** A file that R overwrites at the start of each save. */
const FIRST_WRITTEN = 'rversion'
/** The last bytes of R's uncompressed format: the end of a list (R Internals, 1.8). */
const END_OF_VARIABLES = Buffer.of(0, 0, 0, 254)

type State = Pick<SessionState, 'folder' | 'rSession' | 'property'>

/**
 * The workspace that R saves when its session stops. R overwrites the previous save, so a kill or a full disk would
 * damage both. A backup keeps the previous one until the new one is whole.
 */
export class SavedWorkspace {
  readonly #state: State
  readonly #backup: string
  /** The file that records a failed save until the next start. */
  readonly #failure: string
  #savedAtStart: number | undefined

  constructor(state: State) {
    this.#state = state
    this.#backup = join(state.folder, 'atelier-previous-save')
    this.#failure = join(state.folder, 'atelier-save-failed')
  }

  /** Returns to the previous save if the last one is incomplete. Returns what the last run of the session has lost, if anything. */
  recover(): LostWorkspace | null {
    const wasKilled = this.#state.property('running') === '1'
    const isLost = this.#undoIncomplete() || wasKilled || fs.existsSync(this.#failure)
    fs.rmSync(this.#failure, { force: true })
    this.#savedAtStart = this.#writtenAt(VARIABLES)
    return isLost ? { foundAt: Date.now(), restoredFrom: this.#savedAtStart ?? null } : null
  }

  /** Returns when the save was written that R restores at its next start; null if there is none. */
  savedAt(): number | null {
    return this.#writtenAt(VARIABLES) ?? null
  }

  /** Removes these variables from the save, because R would restore them over those of this run. */
  forgetVariables(names: readonly string[]): void {
    const file = join(this.#save(), 'environment_vars')
    if (!fs.existsSync(file)) return
    const lines = fs.readFileSync(file, 'utf8').split('\n')
    const kept = lines.filter((line) => {
      const [name = ''] = line.split('=', 1)
      return !names.includes(name) && !name.startsWith('ATELIER_')
    })
    if (kept.length < lines.length) fs.writeFileSync(file, kept.join('\n'))
  }

  /** Backs up the save before R runs. Throws if it cannot, because the next stop could then destroy the save. */
  backUp(): void {
    const draft = `${this.#backup}.new`
    const variables = join(this.#save(), VARIABLES)
    for (const old of [draft, this.#backup]) fs.rmSync(old, { recursive: true, force: true })
    if (this.#savedAtStart === undefined) return
    const filter = (path: string) => path !== variables
    try {
      fs.cpSync(this.#save(), draft, { recursive: true, preserveTimestamps: true, filter })
    } catch (cause) {
      fs.rmSync(draft, { recursive: true, force: true })
      throw cannotWrite(this.#state.folder, cause)
    }
    try {
      fs.linkSync(variables, join(draft, VARIABLES))
    } catch {
      // This file system has no hard links, and a copy could take minutes.
    }
    fs.renameSync(draft, this.#backup)
  }

  /** Returns a function that reports how many bytes R has saved since this call. The number never decreases. */
  progress(): () => number {
    const before = filesBelow(this.#save()).reduce((newest, { at }) => Math.max(newest, at), 0)
    let most = 0
    return () => {
      const files = filesBelow(this.#save()).filter(({ at }) => at > before)
      most = Math.max(
        most,
        files.reduce((sum, { bytes }) => sum + bytes, 0),
      )
      return most
    }
  }

  /** Cleans up after R has ended, and returns false if a save has failed. With `hasWork`, R had a workspace to save. */
  finish({ hasWork }: { readonly hasWork: boolean }): boolean {
    const isNew = this.#writtenAt(VARIABLES) !== this.#savedAtStart
    const isSaved = !this.#undoIncomplete() && (isNew || !hasWork)
    fs.rmSync(this.#backup, { recursive: true, force: true })
    try {
      if (!isSaved) fs.writeFileSync(this.#failure, '')
    } catch {
      // The disk is full, and the exit code also reports the failure.
    }
    return isSaved
  }

  /** Replaces an incomplete save with the previous one. Returns false if the save is complete, or if there is none. */
  #undoIncomplete(): boolean {
    const save = this.#save()
    if (!fs.existsSync(save)) return false
    const isWhole = () => isWholeFile(join(save, VARIABLES))
    const isCurrent = (this.#writtenAt(VARIABLES) ?? 0) >= (this.#writtenAt(FIRST_WRITTEN) ?? 0)
    if (isCurrent && isWhole()) return false
    // Only renames, which need no space and can be repeated after a kill.
    const names = fs.existsSync(this.#backup) ? fs.readdirSync(this.#backup) : []
    for (const name of names.toSorted(firstWrittenLast)) {
      fs.rmSync(join(save, name), { recursive: true, force: true })
      fs.renameSync(join(this.#backup, name), join(save, name))
    }
    if (!isWhole()) fs.rmSync(save, { recursive: true })
    for (const { path } of filesBelow(save)) {
      if (basename(path).startsWith(`${VARIABLES}Tmp`)) fs.rmSync(path)
    }
    return true
  }

  #save(): string {
    return join(this.#state.rSession() ?? this.#state.folder, 'suspended-session-data')
  }

  #writtenAt(name: string): number | undefined {
    return fs.statSync(join(this.#save(), name), { throwIfNoEntry: false })?.mtimeMs
  }
}

/** Returns false if a file with variables is missing or cut off. Files in R's other formats count as whole. */
function isWholeFile(path: string): boolean {
  const size = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (size < 8) return false
  const [start, end] = [Buffer.alloc(3), Buffer.alloc(4)]
  const file = fs.openSync(path, 'r')
  try {
    fs.readSync(file, start, { position: 0 })
    fs.readSync(file, end, { position: size - end.length })
  } finally {
    fs.closeSync(file)
  }
  return start.toString() !== 'RDX' || end.equals(END_OF_VARIABLES)
}

function firstWrittenLast(a: string, b: string): number {
  return Number(a === FIRST_WRITTEN) - Number(b === FIRST_WRITTEN)
}

/** Lists the files below a folder in which R may be writing. */
function filesBelow(folder: string): readonly { path: string; bytes: number; at: number }[] {
  try {
    return fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
      const path = join(folder, name)
      const stat = fs.statSync(path, { throwIfNoEntry: false })
      return stat?.isFile() ? [{ path, bytes: stat.size, at: stat.mtimeMs }] : []
    })
  } catch {
    return []
  }
}
