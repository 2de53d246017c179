import type { ClusterOptions } from '../launcher/cluster-options.ts'
import type { IdeName } from '../config/ide-names.ts'
import type { ChosenApp } from '../ides/apps/chosen-app.ts'
import type { UsedProgram } from '../environments/used-programs.ts'
import type { KeptActive } from './idle/busy-cause.ts'
import { isFinal, type SessionState } from '../placement/session-state.ts'
import type { SessionLimits } from '../placement/session-limits.ts'

/** The state that the owner requested. `killed` stops the session without waiting for the IDE. */
export const SESSION_DESIRES = ['running', 'stopped', 'killed'] as const

type SessionDesire = (typeof SESSION_DESIRES)[number]

/**
 * Where a session listens: a unix socket on its node, or the session agent on another host, to which
 * every node can connect.
 */
export type Location =
  | { readonly kind: 'socket'; readonly path: string }
  | { readonly kind: 'address'; readonly host: string; readonly port: number }

/** A web app that the owner of its session has opened for others. */
export interface SharedApp {
  readonly port: number
  /** The epoch of the session. After a restart, another program may use the port. */
  readonly epoch: number
  /** The users who may open it; null for everybody who is signed in. */
  readonly users: readonly string[] | null
}

/** The kinds of reasons on which decisions depend. The codes are stored, so never change one. */
export type ReasonCode =
  | 'start-timeout'
  | 'ended-early'
  | 'host-silent'
  | 'suspended'
  | 'unsaved-output'
  | 'exposed'
  | 'memory-limit'

/** What stops a session, unless its owner simply does. The codes are stored, so never change one. */
export type StopCode = 'limit' | 'administrator' | 'maintenance' | 'server-failure' | 'profile'

/** Why a session did not become ready. */
export interface StartFailure {
  readonly reason: string
  readonly reasonCode: ReasonCode | null
  /** False if it failed before the startup files of its user's shell ran. */
  readonly ranUserCode: boolean
  /** True if its user has no account on the node. */
  readonly lacksAccount?: boolean
}

/** A run that has failed to start, and its node. */
export type FailedStart = StartFailure & Pick<Session, 'node' | 'epoch'>

/** One running IDE of one user, at `/s/<id>/`: a row of the sessions table. */
export interface Session {
  readonly id: string
  readonly user: string
  /** The name that the owner gave it; null if none. */
  readonly name: string | null
  readonly ide: IdeName
  /** The app that `ide` names; missing for a built-in IDE. */
  readonly app?: ChosenApp
  /** The id of the chosen Python; null for the account's default. */
  readonly python: string | null
  /** The id of the chosen R; null for the account's default. */
  readonly r: string | null
  /** The resource profile it was started with; null if none was configured. */
  readonly profile: string | null
  /** The Launcher cluster that runs it; null for the default one of its node. */
  readonly cluster: string | null
  /** What its owner chose in that cluster; null if nothing. */
  readonly options: ClusterOptions | null
  /** Absolute path of the folder that the IDE opens; null for the home directory. */
  readonly folder: string | null
  /** The limits granted at the start; null if none apply. */
  readonly limits: SessionLimits | null
  readonly desired: SessionDesire
  readonly state: SessionState
  /** Why it is in this state, as a sentence for its owner; null if there is no message. */
  readonly reason: string | null
  /** The kind of `reason`; null if no decision depends on it. */
  readonly reasonCode: ReasonCode | null
  /** The last lines of the IDE's output, stored when the session failed. */
  readonly logTail: string | null
  /**
   * The name of the node that holds it. On an external cluster, this node only manages the session.
   */
  readonly node: string
  /** Increases by one with each restart. */
  readonly epoch: number
  /** Increases by one with every change of the row; hints contain it. */
  readonly version: number
  readonly jobId: string | null
  /** The id that its external cluster has given to it, such as Slurm's job id; missing if there is none. */
  readonly clusterJobId?: string
  readonly location: Location | null
  readonly createdAt: Date
  /** When its current run was requested: `createdAt`, or its last restart. */
  readonly startedAt: Date
  /** When the current state began. */
  readonly stateAt: Date
  readonly lastUsedAt: Date
  /** When it was last busy; null if never. */
  readonly lastBusyAt: Date | null
  /** What last kept it active without its user; see `keptActive`. */
  readonly activeCause?: KeptActive | null
  /** Until when the owner wants to keep it regardless of the limits; null if the limits apply. */
  readonly keepUntil: Date | null
  /** Why it is being stopped, as a sentence; null if its owner stops it. */
  readonly stopReason: string | null
  readonly stopCode: StopCode | null
  /** Set if its current run follows a stop for maintenance or the failure of a server. */
  readonly isResumed?: true
  /** How many of its runs in a row have ended with the failure of their server; missing if none has. */
  readonly serverFailures?: number
  /** Set if its current run may try another node after a failed start. */
  readonly isMovable?: true
  /** Set if its current run is such a second try. */
  readonly failedStart?: FailedStart
  /** The web apps that its owner has opened for others; see `sharedAppsOf`. */
  readonly sharedApps?: readonly SharedApp[] | null
  /** The Python and R with which it last became ready; null if unknown. */
  readonly programs?: readonly UsedProgram[] | null
}

/** The name of the sessions that `atelier doctor` starts and removes again. */
export const DOCTOR_SESSION = 'atelier doctor'

/** True if the IDE saves the user's variables when its session stops, and restores them when it starts again. */
export function savesWorkspace({ ide }: Pick<Session, 'ide'>): boolean {
  return ide === 'rstudio'
}

/** True for the session of a published app. Browsers reach it only at the app's own address, and it gets no token. */
export function isPublished({ app }: Pick<Session, 'app'>): boolean {
  return app?.publication !== undefined
}

/** True for the session of a published app that does not run. It only keeps the log, so lists leave it out. */
export function isAsleep(session: Pick<Session, 'app' | 'state'>): boolean {
  return isPublished(session) && isFinal(session.state)
}

/**
 * Something that only one node can serve: a session that the node holds, or the output of its job.
 */
export type Held = Pick<Session, 'id' | 'node' | 'state' | 'stateAt'> &
  Partial<Pick<Session, 'cluster'>> & { readonly isJob?: true }
