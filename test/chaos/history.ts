import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JobJson } from '../../src/api/jobs/job-json.ts'
import type { SessionJson } from '../../src/api/sessions/session-json.ts'
import type { LabEvents } from './lab/events.ts'
import type { Fault } from './plan.ts'

export type SeenSession = Pick<
  SessionJson,
  | 'id'
  | 'user'
  | 'name'
  | 'node'
  | 'state'
  | 'desired'
  | 'reason'
  | 'startedAt'
  | 'version'
  | 'willResume'
>

/** The name of a job is the mark with which its process signs its output. */
export type SeenRun = Pick<
  JobJson,
  'id' | 'user' | 'name' | 'node' | 'state' | 'desired' | 'reason' | 'exitCode'
>

/** A request that changes something. */
export interface Change {
  readonly user: string
  readonly action:
    | 'start'
    | 'restart'
    | 'rename'
    | 'stop'
    | 'submit'
    | 'stop-job'
    | 'create-token'
    | 'revoke-token'
    | 'drain'
    | 'undrain'
  /** The id of a session, the mark of a job, or the name of a token or node. Empty for a start without an answer. */
  readonly target: string
  /** The new name of a session. */
  readonly name?: string
  /** The number of lines that a job prints. */
  readonly lines?: number
  readonly began: number
  /** The HTTP status; 0 if there was no answer. */
  readonly status: number
  readonly error?: string
  /** The session in the answer. */
  readonly session?: SeenSession
}

/** A request to an IDE, or a message on its WebSocket. */
export interface Use {
  readonly user: string
  readonly session: string
  readonly began: number
  /** When its WebSocket began to open; missing for a request. */
  readonly opened?: number
  readonly status: number
  /** A text that no other use has. */
  readonly asked: string
  /** The process that answered, and the text that it had received. */
  readonly answer?: { readonly pid: number; readonly asked: string }
}

/** What one node says when it is asked directly. */
export interface NodeView {
  readonly sessions: readonly SeenSession[]
  /** The jobs that have not ended. */
  readonly jobs: readonly SeenRun[]
  readonly nodes: readonly { name: string; state: string; draining: boolean }[]
  /** The status of a request with each API token. */
  readonly tokens: Readonly<Record<string, number>>
  /** The status of a request to each open session. */
  readonly answers: Readonly<Record<string, number>>
}

/** What all nodes say at one time. A node that does not answer has the error instead. */
export interface View {
  readonly began: number
  readonly by: Readonly<Record<string, NodeView | string>>
}

/** The events of a run by their type. Processes report their own beginning, so the rules need not trust Atelier. */
interface Events extends LabEvents {
  run: {
    readonly isLab?: true
    readonly seed: number
    readonly commit: string
    /** The policy: after how many ms Atelier stops the sessions of a user. */
    readonly maximumAges: Readonly<Record<string, number>>
  }
  'fault-began': { readonly id: number; readonly fault: Fault }
  'fault-ended': { readonly id: number }
  /** A node, Launcher or Postgres has exited although the run did not ask for it. */
  crash: { readonly service: string; readonly how: string }
  change: Change
  use: Use
  /** A user's list showed a session in a new version. */
  seen: { readonly user: string; readonly session: SeenSession }
  /** A user read a job and its output. Without `job`, Atelier did not know it. */
  'job-read': {
    readonly user: string
    readonly mark: string
    readonly job?: SeenRun
    readonly output?: string
  }
  'ide-began': {
    readonly pid: number
    readonly server: string
    readonly user: string
    readonly session: string
    readonly epoch: number
  }
  'job-began': { readonly pid: number; readonly server: string; readonly mark: string }
  /** The process of a job has printed its last line. */
  'job-done': { readonly pid: number }
  /** A report of site/pipeline.sh. */
  pipeline: {
    readonly job: string
    readonly pipeline: string
    readonly row: string
    readonly says: string
  }
  /** The process of an IDE or a job is gone. */
  exit: { readonly pid: number }
  /** All faults have ended, and all processes have started. */
  calm: object
  view: View
  /** What remains after the users have removed their sessions and all jobs have ended. */
  leftovers: { readonly items: readonly string[] }
  /** The load average, and how many ms of the last second a process of the run waited for a processor. */
  load: { readonly average: number; readonly waited: number }
}

export type EventType = keyof Events

/** An event. Its times are in ms since the beginning of the run, by the machine's own clock. */
export type Event<T extends EventType = EventType> = {
  [K in T]: { readonly type: K; readonly at: number } & Events[K]
}[T]

/** The events of a run, oldest first. */
export type History = readonly Event[]

const FILE = 'history.jsonl'

/** Records a history in memory and in a folder. */
export class Recorder {
  readonly directory: string
  /** The beginning of the run in ms since 1970. */
  readonly origin = Date.now()
  readonly #events: Event[] = []

  constructor(directory: string) {
    this.directory = directory
  }

  now(): number {
    return Date.now() - this.origin
  }

  get history(): History {
    return inOrder(this.#events)
  }

  add<T extends EventType>(type: T, facts: Events[T], at = this.now()): void {
    const event = { at, type, ...facts } as unknown as Event
    this.#events.push(event)
    appendFileSync(join(this.directory, FILE), `${JSON.stringify(event)}\n`)
  }

  /** Prints a line about the run's progress. */
  print(line: string): void {
    process.stdout.write(`${(this.now() / 1000).toFixed(0).padStart(5)} s  ${line}\n`)
  }

  /** Appends a line to the log of a service. It begins with the time of the run, because the service's clock may be wrong. */
  log(service: string, line: string): void {
    appendFileSync(join(this.directory, `${service}.log`), `${this.now()} ${line}\n`)
  }
}

/** Reads the history that a run has recorded in this folder. */
export function readHistory(directory: string): History {
  const lines = readFileSync(join(directory, FILE), 'utf8').split('\n').slice(0, -1)
  return inOrder(lines.map((line) => JSON.parse(line) as Event))
}

function inOrder(events: History): History {
  return events.toSorted((a, b) => a.at - b.at)
}

/** Returns the events of one type. */
export function eventsOf<T extends EventType>(history: History, type: T): readonly Event<T>[] {
  return history.filter((event) => event.type === type) as unknown as Event<T>[]
}
