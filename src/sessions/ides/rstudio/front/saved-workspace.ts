import * as fs from 'node:fs'
import { basename, join } from 'node:path'
import type { LostWorkspace } from './protocol.ts'
import type { SessionState } from './session-state.ts'

/** The file with R's variables. R writes it under another name and renames it, so it is always whole. */
const VARIABLES = 'environment'
/** A file that R overwrites at the start of each save. */
const FIRST_WRITTEN = 'rversion'

interface WorkspaceParts {
  readonly state: Pick<SessionState, 'folder' | 'rSession' | 'property'>
  readonly log: (line: string) => void
}

/**
 * The workspace that R saves when its session stops. R overwrites the smaller files of the previous save in place, so a
 * kill or a full disk would damage both saves. A backup of these files keeps the previous one until the new one is whole.
 */
export class SavedWorkspace {
  readonly #parts: WorkspaceParts
  readonly #backup: string
  /** The file that records a failed save until the next start. */
  readonly #failure: string
  #savedAtStart: number | undefined

  constructor(parts: WorkspaceParts) {
    this.#parts = parts
    this.#backup = join(parts.state.folder, 'atelier-previous-save')
    this.#failure = join(parts.state.folder, 'atelier-save-failed')
  }

  /** Returns to the previous save if the last one is incomplete. Returns what the last run of the session has lost, if anything. */
  recover(): LostWorkspace | null {
    const wasKilled = this.#parts.state.property('running') === '1'
    const isLost = this.#undoIncomplete() || wasKilled || fs.existsSync(this.#failure)
    fs.rmSync(this.#failure, { force: true })
    this.#savedAtStart = this.#writtenAt(VARIABLES)
    return isLost ? { foundAt: Date.now(), restoredFrom: this.#savedAtStart ?? null } : null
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

  /** Copies the smaller files of the save. R must not run yet. */
  backUp(): void {
    const draft = `${this.#backup}.new`
    try {
      for (const old of [draft, this.#backup]) fs.rmSync(old, { recursive: true, force: true })
      if (this.#savedAtStart === undefined) return
      const filter = (path: string) => path !== join(this.#save(), VARIABLES)
      fs.cpSync(this.#save(), draft, { recursive: true, preserveTimestamps: true, filter })
      fs.renameSync(draft, this.#backup)
    } catch (error) {
      this.#parts.log(`RStudio cannot back up the saved workspace: ${String(error)}`)
    }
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
    const saved = this.#writtenAt(VARIABLES)
    if (saved !== undefined && saved >= (this.#writtenAt(FIRST_WRITTEN) ?? 0)) return false
    const hasBackup = fs.existsSync(this.#backup)
    if (saved === undefined) fs.rmSync(save, { recursive: true })
    else if (hasBackup) {
      // Only renames, which need no space and can be repeated after a kill.
      for (const name of fs.readdirSync(this.#backup).toSorted(firstWrittenLast)) {
        fs.rmSync(join(save, name), { recursive: true, force: true })
        fs.renameSync(join(this.#backup, name), join(save, name))
      }
    }
    for (const { path } of filesBelow(save)) {
      if (basename(path).startsWith(`${VARIABLES}Tmp`)) fs.rmSync(path)
    }
    return true
  }

  #save(): string {
    const { state } = this.#parts
    return join(state.rSession() ?? state.folder, 'suspended-session-data')
  }

  #writtenAt(name: string): number | undefined {
    return fs.statSync(join(this.#save(), name), { throwIfNoEntry: false })?.mtimeMs
  }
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
