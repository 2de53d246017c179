import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import { endJob, type Ending } from '../../launcher/end-job.ts'
import {
  AGENT_TAG,
  IDE_TAG,
  INSTALLATION,
  isFinalStatus,
  type Run,
  NODE_PROGRAM,
} from '../../launcher/service/job.ts'
import type { Launcher, LauncherClusters } from '../../launcher/service/launcher.ts'
import { nextStep, type Step, type StepLimits } from '../next-step.ts'
import { runFinder, type SessionRun, type SessionRuns, sessionRuns } from '../session-runs.ts'
import type { SessionStore } from '../session-store.ts'
import { type Location, type Session } from '../session.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Heartbeats } from './heartbeats.ts'
import { type AgentResponse, isOpen, nextExternalStep } from './next-external-step.ts'
import type { SessionAgents } from './session-agents.ts'

/** The session agent and the command line program, which may have other paths on other hosts. */
const AGENT = `${INSTALLATION}/dist/src/agent.js`
const MAIN = `${INSTALLATION}/dist/src/main.js`
/**
 * Keeps the paths of Node and of the command line program in variables, because plugins insert them
 * only as arguments.
 */
const KEEP_PATHS = 'export ATELIER_NODE="$1" ATELIER_MAIN="$2"; shift 2'
const PROGRAM = { node: '$ATELIER_NODE', script: '$ATELIER_MAIN' }
/** How long a search for an agent may take, and the additional pause after one without success, in ms. */
const FIND_MS = 2000
const FIND_PAUSE_MS = 200
/** Most agents listen within this time after the start of their run, in ms. Until then, searches are frequent and cheap. */
const LISTENS_WITHIN_MS = 1500

interface ExternalSessionRunsDeps {
  /** The name of the external cluster. */
  readonly cluster: string
  /** The cluster's own range of ports for agents. */
  readonly agentPorts?: string | undefined
  readonly runs: SessionRuns
  readonly launcher: Pick<Launcher, 'submit' | 'network'> &
    Pick<LauncherClusters, 'find' | 'get' | 'control'>
  readonly agents: Pick<SessionAgents, 'find'>
  readonly heartbeats: Pick<Heartbeats, 'of' | 'probeNow'>
  readonly store: Pick<SessionStore, 'some'>
  readonly keyOf: (session: Session) => Buffer
  /** Returns the addresses of the API for the command `atelier` on other hosts, preferred one first. */
  readonly addresses: () => readonly string[]
}

/**
 * Manages the runs of sessions on an external cluster. The run runs the session agent, which runs
 * the IDE. Another node may manage the session by now, so the row is read before a run is ended.
 */
export class ExternalSessionRuns {
  readonly #deps: ExternalSessionRunsDeps
  /** When the end of a session's run was first seen, by session and epoch, in running time. */
  readonly #ends = new Map<string, number>()
  /** The runs that the Launcher is asked for by their ids, and those that it does not have. */
  readonly #lookups = new Map<string, 'asking' | 'absent'>()

  constructor(deps: ExternalSessionRunsDeps) {
    this.#deps = deps
  }

  /** Lists the runs of all sessions in the cluster. Throws LAUNCHER_UNAVAILABLE. */
  async list(): Promise<readonly SessionRun[]> {
    const { cluster, launcher, runs } = this.#deps
    const { jobs: found } = await launcher.find({ cluster, tags: [runs.tag] })
    return sessionRuns(found)
  }

  /** Submits the session's run with its agent, only once per epoch even if called repeatedly. */
  async submit(session: Session): Promise<Run> {
    const { runs, launcher, keyOf, addresses, agentPorts } = this.#deps
    const { spec, key } = await runs.submission(session, PROGRAM)
    const [address = '', ...others] = addresses()
    const environment = {
      ...spec.environment,
      ATELIER_AGENT_KEY: keyOf(session).toString('hex'),
      ...(agentPorts !== undefined && { ATELIER_AGENT_PORTS: agentPorts }),
      ATELIER_ADDRESS: address,
      ...(others.length > 0 && { ATELIER_OTHER_ADDRESSES: others.join(' ') }),
    }
    const [option = '', script = ''] = spec.args
    const command = [spec.exe, option, `${KEEP_PATHS}\n${script}`, 'sh', NODE_PROGRAM, MAIN]
    const args = [AGENT, '--', ...command]
    // Images list only their IDEs.
    const tags = [...spec.tags, AGENT_TAG, ...(session.app ? [] : [`${IDE_TAG}${session.ide}`])]
    return launcher.submit({ ...spec, exe: NODE_PROGRAM, args, environment, tags }, key)
  }

  /** Returns where the session's agent listens; undefined if it does not respond yet. */
  async location(run: Run, session: Session): Promise<Location | undefined> {
    const { launcher, agents } = this.#deps
    const network = await launcher.network(run.id)
    const isYoung = Date.now() - Date.parse(run.lastUpdateTime) < LISTENS_WITHIN_MS
    const found = await agents.find(session, network, FIND_MS, isYoung, this.#deps.agentPorts)
    if (typeof found === 'object') return found
    if (!isYoung) await delay(FIND_PAUSE_MS)
    return undefined
  }

  /** Decides the next step from the cluster's answer and the session's agent. */
  next(
    session: Session,
    run: Run | undefined,
    now: number,
    askedSince: number | undefined,
    limits: StepLimits,
  ): Step {
    const isMissing = run === undefined && session.jobId !== null && !isFinal(session.state)
    if (!isMissing) this.#lookups.delete(session.id)
    if (isMissing && this.#lookups.get(session.id) !== 'absent') {
      void this.#lookUp(session)
      return { do: 'nothing' }
    }
    const answer = this.#agentResponse(session, run, now)
    return nextExternalStep(session, run, answer, nextStep(session, run, now, askedSince, limits))
  }

  /** Ends the run, whether it waits or runs, unless the session has changed since its row was read. */
  async end(run: Run, ending: Ending, session?: Session): Promise<void> {
    if (session !== undefined) {
      const [row] = await this.#deps.store.some([session.id])
      if (row?.version !== session.version) throw new AtelierError('VERSION_CONFLICT')
    }
    await endJob(this.#deps.launcher, run, ending)
  }

  copyOf: SessionRuns['copyOf'] = (...asked) => this.#deps.runs.copyOf(...asked)

  isReady: SessionRuns['isReady'] = (...asked) => this.#deps.runs.isReady(...asked)

  isExposed: SessionRuns['isExposed'] = (...asked) => this.#deps.runs.isExposed(...asked)

  savedBytes: SessionRuns['savedBytes'] = (...asked) => this.#deps.runs.savedBytes(...asked)

  programs: SessionRuns['programs'] = (...asked) => this.#deps.runs.programs(...asked)

  lastLines: SessionRuns['lastLines'] = (...asked) => this.#deps.runs.lastLines(...asked)

  /** Asks for the run of a session by its id. A Launcher lists the run of another node only after that. */
  async #lookUp(session: Session): Promise<void> {
    if (session.jobId === null || this.#lookups.has(session.id)) return
    this.#lookups.set(session.id, 'asking')
    const isAbsent = await this.#deps.launcher.get(session.jobId).then(
      (run) => run === undefined || runFinder(sessionRuns([run]))(session) === undefined,
      () => false,
    )
    if (isAbsent) this.#lookups.set(session.id, 'absent')
    else this.#lookups.delete(session.id)
  }

  /** Returns the agent's answer. After the end of the run, only an answer to a later question counts. */
  #agentResponse(session: Session, run: Run | undefined, now: number): AgentResponse | undefined {
    const { heartbeats } = this.#deps
    const beat = heartbeats.of(session)
    const answer = beat && { answer: beat.answer, forMs: now - beat.since }
    const key = `${session.id}.${session.epoch}`
    const hasEnded = run === undefined || isFinalStatus(run.status)
    const isUnexplained =
      beat?.answer === 'refused' || (beat?.answer === 'silent' && session.reasonCode === null)
    if (isOpen(session) && !hasEnded && isUnexplained) {
      // A plugin that rarely asks its cluster does so soon for a single run, and then knows whether it has ended or is suspended.
      this.#deps.launcher.get(run.id).catch(() => undefined)
    }
    if (!isOpen(session) || !hasEnded) {
      this.#ends.delete(key)
      return answer
    }
    const end = this.#ends.get(key) ?? now
    this.#ends.set(key, end)
    if (beat !== undefined && beat.at >= end) return answer
    void heartbeats.probeNow(session)
    return undefined
  }
}
