import { Readable } from 'node:stream'
import { AtelierError } from '../errors.ts'
import { withOptions } from '../launcher/cluster-options.ts'
import { endJob, type Ending } from '../launcher/end-job.ts'
import type { SiteImages } from '../images/site-images.ts'
import { IMAGE_TAG } from './session-image.ts'
import { WANTS_FILES } from '../ides/apps/front/protocol.ts'
import type { Ide, OwnProgram, Probe } from '../ides/ide.ts'
import { parseUsedPrograms, SESSION_MARK, type UsedProgram } from '../environments/used-programs.ts'
import type { Versions } from '../environments/versions.ts'
import { isFinalStatus, type Run, type JobSpec, STATE_FIELDS } from '../launcher/service/job.ts'
import type { Launcher } from '../launcher/service/launcher.ts'
import type { RowCopies } from '../launcher/row-copies.ts'
import { copyOfSession, runKey, type SessionCopy } from './take-back/session-copy.ts'
import { jobLimits } from '../placement/grants.ts'
import { ideAddress, IdeProbe } from './ide-connection.ts'
import { socketAppears, withScriptInEnvironment } from './ide-start.ts'
import type { IdeName } from '../config/ide-names.ts'
import type { Runtimes } from './runtimes.ts'
import { isPublished, type Location, type Session } from './session.ts'
import { stripVTControlCharacters } from 'node:util'

const LINES = 40
const WIDTH = 500

/**
 * Returns the last lines of an IDE's output for storage and display: at most 40 lines, without
 * control sequences, secrets, and the lines that name its programs.
 */
export function logTail(output: string, ...secrets: readonly string[]): string {
  // Strip control sequences first, because they could split a secret.
  const plain = stripVTControlCharacters(output).replaceAll(/[^\P{Cc}\t\n]/gu, '')
  const lines = secrets
    .reduce((text, secret) => text.replaceAll(secret, '…'), plain)
    .replaceAll(/([?&]token=)[^&\s"']+/g, '$1…')
    .split('\n')
    .filter((line) => !line.startsWith(SESSION_MARK))
    .map((line) => (line.length > WIDTH ? `${line.slice(0, WIDTH)}…` : line))
  while (lines.at(-1)?.trim() === '') lines.pop()
  return lines.slice(-LINES).join('\n')
}

const PROBE_TIMEOUT_MS = 2000
/** How long a ready session waits for the beginning of its log, in ms. */
const PROGRAMS_MS = 1000
/** How long the files of a published app may take to its session, in ms. */
const FILES_MS = 120_000
const TAIL_BYTES = 32 * 1024
/** The number of running documents that users see. */
const MAX_RUNNING = 20

/** A run with its session. */
export interface SessionRun {
  readonly run: Run
  readonly session: string
  /**
   * The epoch of the session for which the run was started. A run of an older epoch is superseded.
   */
  readonly epoch: number
}

/** Gives programs in a session access to Atelier's API. */
interface ApiAccess {
  /** The program that the command `atelier` runs there. */
  readonly program: OwnProgram
  /** The address at which this node serves them. */
  address(): string
  /** The URL at which browsers reach the cluster, if configured. */
  publicUrl(): string | undefined
  tokenOf(session: Session): string
}

/**
 * Returns a function that finds the run of a session's current epoch. If there are several, it
 * prefers one that has not ended. The user must match, because users can change the tags of their runs on a batch system.
 */
export function runFinder(
  runs: readonly SessionRun[],
): (session: Pick<Session, 'id' | 'epoch' | 'user'>) => Run | undefined {
  const found = new Map<string, Run>()
  for (const { run, session, epoch } of runs) {
    const key = `${session}.${epoch}.${run.user}`
    const known = found.get(key)
    if (known === undefined || isFinalStatus(known.status)) found.set(key, run)
  }
  return ({ id, epoch, user }) => found.get(`${id}.${epoch}.${user}`)
}

interface SessionRunsDeps {
  readonly launcher: Launcher
  readonly ideOf: (name: IdeName, cluster?: string | null) => Ide
  readonly secretOf: (session: Session) => string
  /** Returns the key of the agent of a session on an external cluster. */
  readonly agentKeyOf: (session: Session) => Buffer
  readonly access: ApiAccess
  readonly copies: RowCopies<SessionCopy>
  readonly homeOf: (user: string) => Promise<string>
  /** Returns the variables with the secrets and credentials of a session. */
  readonly variablesOf?: (session: Session) => Promise<Readonly<Record<string, string>>>
  readonly runtimes: Pick<Runtimes, 'noteUse' | 'delivering'>
  /** Returns the files of a version of a published app. */
  readonly packOf?: (version: string) => AsyncIterable<Buffer>
  readonly versions: Pick<Versions, 'choose'>
  readonly images: Pick<SiteImages, 'reference'>
  /** Distinguishes these runs from those of other clusters that use the same Launcher. */
  readonly cluster: string
  /** The Launcher cluster of sessions on this server. The Launcher's default may change while they run. */
  readonly nodeCluster?: string | undefined
}

/** Manages the runs of sessions in the Launcher. */
export class SessionRuns {
  readonly #deps: SessionRunsDeps
  /** The tag of all session runs of this cluster of nodes. */
  readonly tag: string

  constructor(deps: SessionRunsDeps) {
    this.#deps = deps
    this.tag = `atelier-session:${deps.cluster}`
  }

  /** Lists the runs of all sessions that this Launcher knows, or of some of them, without the details of their submissions. */
  async list(ids?: ReadonlySet<string>): Promise<readonly SessionRun[]> {
    const queries = ids === undefined ? [[]] : [...ids].map((id) => [`session:${id}`])
    const lists = queries.map((tags) =>
      this.#deps.launcher.list([this.tag, ...tags], STATE_FIELDS, this.#deps.nodeCluster),
    )
    return sessionRuns((await Promise.all(lists)).flat())
  }

  /** Submits the session's run, only once per epoch even if called repeatedly. */
  async submit(session: Session): Promise<Run> {
    const { spec, key } = await this.submission(session)
    return this.#deps.launcher.submit(withScriptInEnvironment(spec), key)
  }

  /**
   * Returns the run of the session's IDE, and the key that identifies its submission.
   * `program` is what the command `atelier` runs in the session. Throws `ImageNotReady`.
   */
  async submission(
    session: Session,
    program = this.#deps.access.program,
  ): Promise<{ readonly spec: JobSpec; readonly key: string }> {
    const ofApp = session.cluster === null ? undefined : session.app?.table.image
    const ofSite = ofApp === undefined ? await this.#deps.images.reference(session) : undefined
    const image = ofApp ?? ofSite
    const publicUrl = this.#deps.access.publicUrl()
    const home = await this.#deps.homeOf(session.user)
    const { script, environment } = await this.#deps.ideOf(session.ide, session.cluster).command({
      sessionId: session.id,
      prefix: `/s/${session.id}`,
      home,
      folder: session.folder,
      secret: this.#deps.secretOf(session),
      program,
      offersSsh: true,
      app: session.app,
      publicUrl,
      versions: await this.#deps.versions.choose(session.user, session.ide, session),
    })
    await this.#deps.runtimes.noteUse()
    const given = await this.#deps.variablesOf?.(session)
    const cluster = session.cluster ?? this.#deps.nodeCluster
    const spec = {
      user: session.user,
      ...(cluster !== undefined && { cluster }),
      name: session.name ?? session.ide,
      exe: '/bin/sh',
      args: ['-c', script],
      environment: {
        ...given,
        ...environment,
        ...(publicUrl !== undefined && { ATELIER_PUBLIC_URL: publicUrl }),
        ...(!isPublished(session) && {
          ATELIER_ADDRESS: this.#deps.access.address(),
          ATELIER_TOKEN: this.#deps.access.tokenOf(session),
        }),
      },
      workingDirectory: home,
      tags: [
        this.tag,
        `session:${session.id}`,
        `epoch:${session.epoch}`,
        ...(ofSite === undefined ? [] : [IMAGE_TAG + ofSite]),
      ],
      ...(session.limits && jobLimits(session.profile, session.limits)),
    }
    const key = runKey(session)
    const chosen = withOptions(
      spec,
      image === undefined ? session.options : { ...session.options, image },
    )
    return { spec: await this.#deps.copies.attach(chosen, key, copyOfSession(session)), key }
  }

  /** Returns the copy of its session's row that a run carries; undefined if it has no valid one. */
  async copyOf({ run, session: id, epoch }: SessionRun): Promise<SessionCopy | undefined> {
    // Lists may omit the metadata.
    const whole = await this.#deps.launcher.get(run.id)
    return whole && this.#deps.copies.read(whole, runKey({ id, epoch }))
  }

  /** Ends the run, whether it waits or runs. */
  async end(run: Run, ending: Ending): Promise<void> {
    await endJob(this.#deps.launcher, run, ending)
  }

  /**
   * Returns where the session's run listens. Throws IDE_UNREACHABLE if the back end does not report
   * it.
   */
  async location(run: Run): Promise<Location> {
    const { socket } = await this.#deps.launcher.network(run.id)
    if (socket === null) throw new AtelierError('IDE_UNREACHABLE')
    return { kind: 'socket', path: socket }
  }

  /** True once the IDE is ready for use. */
  async isReady(session: Session, location: Location, signal: AbortSignal): Promise<boolean> {
    if (location.kind === 'socket' && !(await socketAppears(location.path, signal))) return false
    return (
      (await this.#request(session, location, signal, (ide, ...asked) => ide.ready(...asked))) ??
      false
    )
  }

  /** True if other accounts of its host can use the ready IDE; undefined if it does not respond. */
  async isExposed(
    session: Session,
    location: Location,
    signal: AbortSignal,
  ): Promise<boolean | undefined> {
    return this.#request(
      session,
      location,
      signal,
      async (ide, ...asked) => ide.isExposed?.(...asked) ?? false,
    )
  }

  /** True while the IDE is busy, as far as it can tell; undefined if it does not respond. */
  async isBusy(
    session: Session,
    location: Location,
    signal: AbortSignal,
  ): Promise<boolean | undefined> {
    return this.#request(session, location, signal, (ide, ...asked) => ide.busy(...asked))
  }

  /** Returns the documents whose code runs now, as far as the IDE reports them. */
  async running(session: Session, signal: AbortSignal): Promise<readonly string[]> {
    if (session.location === null) return []
    const found = await this.#request(session, session.location, signal, async (ide, ...asked) =>
      ide.running?.(...asked),
    )
    return found?.slice(0, MAX_RUNNING).map((path) => path.slice(0, WIDTH)) ?? []
  }

  /** True if the IDE holds output that it cannot write; null if it keeps none, undefined if it does not say. */
  async hasUnsavedOutput(
    session: Session,
    signal: AbortSignal,
  ): Promise<boolean | null | undefined> {
    if (session.location === null) return undefined
    return this.#request(session, session.location, signal, async (ide, ...asked) =>
      ide.hasUnsavedOutput?.(...asked),
    )
  }

  /** Returns how much of its workspace a stopping IDE has saved, in bytes; undefined if it does not report a stop. */
  async savedBytes(session: Session, signal: AbortSignal): Promise<number | undefined> {
    if (session.location === null) return undefined
    const bytes = await this.#request(session, session.location, signal, async (ide, ...asked) =>
      ide.savedBytes?.(...asked),
    )
    return bytes ?? undefined
  }

  /** Returns the Python and R that the log of a ready session names; null if the log does not arrive in time. */
  async programs(run: Run): Promise<readonly UsedProgram[] | null> {
    const left = new AbortController()
    const timer = setTimeout(() => left.abort(), PROGRAMS_MS)
    let log = ''
    try {
      for await (const { output } of this.#deps.launcher.output(run.id, left.signal)) {
        log += output
        if (log.includes(SESSION_MARK))
          return parseUsedPrograms(log.slice(0, log.lastIndexOf('\n') + 1), SESSION_MARK)
        if (log.length > TAIL_BYTES) break
      }
    } catch {
      // The session is usable without this.
    } finally {
      clearTimeout(timer)
      left.abort()
    }
    return null
  }

  /** Returns the last lines of the IDE's output; empty if they are not available. */
  async lastLines(session: Session, run: Run): Promise<string> {
    const output = await this.#deps.launcher.tail(run.id, TAIL_BYTES).catch(() => '')
    return logTail(output, this.#deps.secretOf(session), this.#deps.access.tokenOf(session))
  }

  /** Returns a probe that also sends what a starting session waits for: its runtime, and the files of a published app. */
  #delivering({ app }: Session, probe: IdeProbe): Probe {
    const { runtimes, packOf } = this.#deps
    const ask = runtimes.delivering(probe)
    return async (path, signal) => {
      const response = await ask(path, signal)
      if (response.status === WANTS_FILES && app?.publication && packOf) {
        const pack = Readable.from(packOf(app.publication.version), { objectMode: false })
        await probe.put(pack, AbortSignal.timeout(FILES_MS))
      }
      return response
    }
  }

  async #request<T>(
    session: Session,
    location: Location,
    signal: AbortSignal,
    question: (ide: Ide, ...asked: Parameters<Ide['ready']>) => Promise<T>,
  ): Promise<T | undefined> {
    const ide = this.#deps.ideOf(session.ide)
    const prefix = `/s/${session.id}`
    const probe = new IdeProbe({
      place: ideAddress(session, location, this.#deps.agentKeyOf),
      headers: ide.headers(this.#deps.secretOf(session)),
      headersOf: (path) =>
        ide.requestHeaders?.({ prefix, url: `http://localhost${prefix}${path}` }),
    })
    const ask = session.state === 'Starting' ? this.#delivering(session, probe) : probe.probe
    try {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(PROBE_TIMEOUT_MS)])
      return await question(ide, ask, prefix, limit)
    } catch {
      return undefined
    } finally {
      await probe.close()
    }
  }
}

/** Returns the runs of sessions, with their sessions and epochs. */
export function sessionRuns(runs: readonly Run[]): readonly SessionRun[] {
  return runs.flatMap((run) => {
    const session = sessionOf(run)
    return session === undefined ? [] : [{ run, session, epoch: epochOf(run) }]
  })
}

/** Returns the id of the session of a run; undefined for other runs. */
export function sessionOf(run: Run): string | undefined {
  return tagged(run, 'session')
}

function tagged({ tags }: Run, name: string): string | undefined {
  return tags.find((tag) => tag.startsWith(`${name}:`))?.slice(name.length + 1)
}

function epochOf(run: Run): number {
  return Number(tagged(run, 'epoch') ?? 1)
}
