import { chmodSync, copyFileSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import type { Recorder } from '../history.ts'
import { isAlive, waitedFor } from './processes.ts'

const LOOK_MS = 100

/** Records what IDEs and jobs report about themselves in a file, and when their processes exit. */
export class Witness {
  readonly file: string
  /** A copy of pipeline.sh that all accounts can read. */
  readonly pipelineScript: string
  readonly #recorder: Recorder
  readonly #running = new Set<number>()
  #descriptor = -1
  #rest = ''

  constructor(file: string, recorder: Recorder) {
    this.file = file
    this.pipelineScript = `${file}-pipeline.sh`
    this.#recorder = recorder
  }

  start(): void {
    writeFileSync(this.file, '')
    chmodSync(this.file, 0o666)
    copyFileSync(new URL('pipeline.sh', import.meta.url), this.pipelineScript)
    this.#descriptor = openSync(this.file, 'r')
    setInterval(() => this.look(), LOOK_MS)
  }

  /** Brings the history up to date. */
  look(): void {
    // Before the read, so that an exit follows all reports of its process.
    const gone = [...this.#running].filter((pid) => !isAlive(pid))
    const lines = (this.#rest + readFileSync(this.#descriptor, 'utf8')).split('\n')
    this.#rest = lines.pop() ?? ''
    for (const line of lines) this.#record(line)
    for (const pid of gone) {
      this.#running.delete(pid)
      this.#recorder.add('exit', { pid })
    }
  }

  #record(line: string): void {
    const [type, time, id, directory = '', name = '', run = ''] = line.split(' ')
    const at = Number(time) - this.#recorder.origin
    if (type === 'pipeline')
      return this.#recorder.add(
        type,
        { job: id ?? '', pipeline: directory, row: name, says: run },
        at,
      )
    const pid = Number(id)
    if (type === 'job-done') return this.#recorder.add(type, { pid }, at)
    const server = /\/(node-\d)\//.exec(directory)?.[1] ?? ''
    const [session = '', epoch] = run.split('.')
    this.#running.add(pid)
    if (type === 'job-began') return this.#recorder.add(type, { pid, server, mark: name }, at)
    this.#recorder.add('ide-began', { pid, server, user: name, session, epoch: Number(epoch) }, at)
  }
}

/** Records each second for how long the most starved of these processes has waited for a processor. */
export function recordLoad(recorder: Recorder, pids: () => readonly number[]): void {
  let before = new Map<number, number>()
  setInterval(() => {
    const now = new Map(pids().map((pid) => [pid, waitedFor(pid)]))
    const waits = [...now].map(([pid, waited]) => waited - (before.get(pid) ?? 0))
    before = now
    const [average = 0] = loadavg()
    recorder.add('load', { average, waited: Math.round(Math.max(0, ...waits)) })
  }, 1000)
}
