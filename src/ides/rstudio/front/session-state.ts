import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { userInfo } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { tryOr } from '../../../system/fallbacks.ts'
import { readText } from '../../../system/files/file-access.ts'
import { type Environment, STATES } from './protocol.ts'

/** The folder of RStudio's state that all sessions of a user share: recent projects and files, and the user's dictionary. */
const SHARED_LISTS = 'monitored'
/** The folders into which RStudio downloads Posit Assistant and the formatter Air. All sessions of a user share them. */
const SHARED_DOWNLOADS = ['pai', 'air']
/** The file with the id under which projects remember their open files. */
const USER_STATE = 'rstudio-server.json'
/** What a session does not copy from RStudio's standard folder, because it belongs to R sessions that may still run. */
const NOT_COPIED = [SHARED_LISTS, ...SHARED_DOWNLOADS, 'sessions', 'log']

interface StateDeps {
  readonly sessionId: string
  readonly home: string
  readonly environment: Environment
  readonly log: (line: string) => void
}

/**
 * The folder in which RStudio keeps the state of one session: workspace, unsaved text, history and terminals. It is in
 * the home directory, because the session may start again on another host.
 */
export class SessionState {
  readonly folder: string
  readonly #deps: StateDeps
  /** RStudio's standard folder. Releases 0.1.0-early.1 and 0.1.0-early.2 kept the state of all sessions there. */
  readonly #standard: string
  readonly #run = randomBytes(8).toString('hex')

  constructor(deps: StateDeps) {
    const { home, sessionId, environment } = deps
    const data = environment['XDG_DATA_HOME'] || join(home, '.local/share')
    this.#deps = deps
    this.folder = join(home, STATES, sessionId)
    this.#standard = environment['RSTUDIO_DATA_HOME'] || join(data, 'rstudio')
  }

  /** Creates the folder if necessary, and claims it. Returns true if R has never run in it. `opens` is the session's folder. */
  open(opens: string): boolean {
    try {
      if (!fs.existsSync(this.folder)) this.#create(opens)
      fs.chmodSync(this.folder, 0o700)
      fs.writeFileSync(join(this.folder, 'atelier-run'), this.#run)
    } catch (cause) {
      throw cannotWrite(this.folder, cause)
    }
    this.#shareDownloads()
    return this.rSession() === undefined
  }

  /** Returns false if a later run of the session has claimed the folder, because this server was lost for a while. */
  isOwn(): boolean {
    const run = readText(join(this.folder, 'atelier-run'))
    return !run || run === this.#run
  }

  /** Returns the folder of the R session that was used last, or undefined before the first start of R. */
  rSession(): string | undefined {
    return rSessionsIn(this.folder)[0]
  }

  /** Returns what R reports about itself, such as `running` and `executing`. */
  property(name: string): string | undefined {
    const session = this.rSession()
    return session === undefined ? undefined : propertyOf(session, name)
  }

  /** Returns the last lines of rsession's own log. */
  logTail(): string {
    const file = join(this.folder, 'log', `rsession-${userInfo().username}.log`)
    return (readText(file) ?? '').trim().split('\n').slice(-5).join('\n')
  }

  /** Returns a secret that stays the same when the session starts again. */
  secret(name: string): string {
    const file = join(this.folder, `atelier-${name}`)
    if (!readText(file)) fs.writeFileSync(file, randomBytes(32).toString('hex'), { mode: 0o600 })
    return readText(file) ?? ''
  }

  /** Throws if the saved workspace belongs to a project that is gone. RStudio would begin a new one, and never return to it. */
  requireProject(): void {
    const [session, project] = [this.rSession(), this.#project()]
    if (session === undefined || project === undefined || !isResumable(session)) return
    if (tryOr(() => fs.readdirSync(project), []).some((name) => /\.Rproj$/i.test(name))) return
    const variables = JSON.stringify(join(session, 'suspended-session-data/environment'))
    throw new Error(
      `This session was saved in the project ${project}, which is missing or has no .Rproj file. Put the project back there, and start the session again. To get only the variables, run this in another session: load(${variables})`,
    )
  }

  /**
   * Closes RStudio's folder in the open project to other accounts. It has unsaved text, and the handles that are the only
   * protection of terminals if a user turns their WebSockets on.
   */
  protectProject(): void {
    const project = this.#project()
    const context = contextIn(this.folder)
    if (project === undefined || context === undefined) return
    try {
      fs.chmodSync(join(project, '.Rproj.user', context), 0o700)
    } catch {
      // RStudio keeps the state of a read-only project in the session's own folder.
    }
  }

  /** Returns the absolute path of the open project's folder. */
  #project(): string | undefined {
    const project = this.property('project')?.replace(/^~(?=\/|$)/, () => this.#deps.home)
    return project?.startsWith('/') ? project : undefined
  }

  #create(opens: string): void {
    const isFirst = !fs.existsSync(dirname(this.folder))
    const suspended = this.#suspendedToTake(opens)
    fs.mkdirSync(this.folder, { recursive: true, mode: 0o700 })
    try {
      if (isFirst || suspended !== undefined) this.#takeOver(suspended)
    } catch (error) {
      this.#deps.log(`RStudio cannot take over the state in ${this.#standard}: ${String(error)}`)
    }
    fs.mkdirSync(join(this.#standard, SHARED_LISTS), { recursive: true })
    fs.symlinkSync(join(this.#standard, SHARED_LISTS), join(this.folder, SHARED_LISTS))
    if (!fs.existsSync(join(this.#standard, USER_STATE))) {
      const state = { context_id: randomBytes(4).toString('hex').toUpperCase() }
      fs.writeFileSync(join(this.#standard, USER_STATE), JSON.stringify(state))
    }
    fs.copyFileSync(join(this.#standard, USER_STATE), join(this.folder, USER_STATE))
  }

  /** Links the folders of downloads to the standard folder, except those that the session has already filled itself. */
  #shareDownloads(): void {
    for (const name of SHARED_DOWNLOADS) {
      const [link, target] = [join(this.folder, name), join(this.#standard, name)]
      try {
        fs.mkdirSync(target, { recursive: true })
        if (!fs.lstatSync(link, { throwIfNoEntry: false })) fs.symlinkSync(target, link)
      } catch (error) {
        this.#deps.log(`RStudio cannot keep its downloads in ${target}: ${String(error)}`)
      }
    }
  }

  /**
   * Finds a workspace that Atelier has saved in the standard folder. Those of other RStudios stay. A session that opens
   * a folder takes only its own, because R would continue in the folder of the saved one.
   */
  #suspendedToTake(opens: string): string | undefined {
    const { home, sessionId } = this.#deps
    return rSessionsIn(this.#standard).find((session) => {
      const variables = readText(join(session, 'suspended-session-data/environment_vars')) ?? ''
      const isWanted = opens === home || variables.includes(sessionId)
      const isOurs = /^ATELIER_DIRECTORY=/m.test(variables)
      return isOurs && isWanted && propertyOf(session, 'running') !== '1'
    })
  }

  /** Copies history, layout and unsaved text from the standard folder, and moves a suspended R session here. */
  #takeOver(suspended: string | undefined): void {
    const others = rSessionsIn(this.#standard).filter((each) => each !== suspended)
    const sourcesOf = (session: string) => join(this.#standard, 'sources', basename(session))
    const left = [
      ...NOT_COPIED.map((name) => join(this.#standard, name)),
      ...others.filter(isResumable).map(sourcesOf),
    ]
    if (suspended !== undefined) {
      fs.mkdirSync(join(this.folder, 'sessions/active'), { recursive: true })
      fs.renameSync(suspended, join(this.folder, 'sessions/active', basename(suspended)))
    }
    if (!fs.existsSync(this.#standard)) return
    const filter = (path: string) => !left.includes(path)
    fs.cpSync(`${this.#standard}/`, this.folder, { recursive: true, filter })
    if (suspended !== undefined) fs.rmSync(sourcesOf(suspended), { recursive: true, force: true })
  }
}

/** Returns the error for a state folder to which the front cannot write. */
export function cannotWrite(folder: string, cause: unknown): Error {
  const advice = 'If your home directory is full, delete some files and start the session again.'
  return new Error(`It cannot write to ${folder}. ${advice} ${String(cause)}`, { cause })
}

/** Returns whether another RStudio can continue this R session, with its unsaved text. */
function isResumable(session: string): boolean {
  return fs.existsSync(join(session, 'suspended-session-data'))
}

/** Returns the folders of the R sessions in a state folder, the last used one first. */
function rSessionsIn(state: string): readonly string[] {
  const active = join(state, 'sessions/active')
  const used = (session: string) => Number(propertyOf(session, 'last-used') ?? 0)
  const sessions = tryOr(() => fs.readdirSync(active), []).map((name) => join(active, name))
  return sessions.toSorted((a, b) => used(b) - used(a))
}

function propertyOf(session: string, name: string): string | undefined {
  // RStudio misspells the name of this folder.
  return (
    readText(join(session, 'properites', name)) ?? readText(join(session, 'properties', name))
  )?.trim()
}

function contextIn(state: string): string | undefined {
  return /"context_id": *"(\w+)"/.exec(readText(join(state, USER_STATE)) ?? '')?.[1]
}
