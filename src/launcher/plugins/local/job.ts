import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { sendSignal } from '../../../system/send-signal.ts'
import { keptOutput, requestedMemory } from '../../service/plugin-requests.ts'
import type { Log } from '../../../log.ts'
import {
  INTERRUPTED_CODE,
  NOT_STARTED_CODE,
  PREPARING_CODE,
  SERVER_FAILED_CODE,
  SHUTDOWN_CODE,
  isFinalStatus,
  type JobOperation,
  type MemoryKills,
  withoutGpus,
} from '../../service/job.ts'
import type { Command } from './job-command.ts'
import { type Ending, decideEnding, type JobRecord, wrongState } from '../kit/job-record.ts'
import type { JobConfinement } from './tracking-cgroups.ts'
import type { Beginning, JobDirectory } from './job-directory.ts'
import type { ProcessTable } from '../kit/process-table.ts'
import {
  type FindProcesses,
  type JobMarks,
  type Leader,
  type Process,
  readStat,
  signalAll,
  suspend,
  sweep,
} from '../kit/processes.ts'
import { awaitedByRuntime, withoutRuntime } from './images/runtime-processes.ts'
import { OutputFile } from './job-files.ts'
import { killFirst } from './oom-scores.ts'
import { OrderMarks } from './order-marks.ts'
import { finishDrain } from './output-drain.ts'

/** The time between two checks of a starting job, in ms. */
const STEP = 20
/** How long to wait for a job to start before it is reported as Pending, in ms. */
const START_LIMIT = 5_000
/** How long a kill waits for the final status, in ms. */
const END_LIMIT = 5_000
/** The time between two notes that a job still runs, in ms. */
const NOTE_EVERY = 30_000

interface LocalJobDeps {
  readonly directory: JobDirectory
  readonly record: JobRecord
  readonly bootId: string
  readonly ownUid: number
  readonly confinement: JobConfinement
  readonly table: ProcessTable
  readonly log: Log
  readonly onChange: (job: LocalJob) => void
  readonly cleanUp: () => Promise<void>
}

/** A job, from its start, or its recovery after a restart of the plugin, to its end. */
export class LocalJob {
  readonly #deps: LocalJobDeps
  readonly stdout: OutputFile
  readonly stderr: OutputFile
  #record: JobRecord
  #beginning: Beginning | undefined
  #leaderGone = false
  #hasYielded = false
  #notedAt = -Infinity
  /** The end of a job waits for room for its output, so a later check cannot see this. */
  #endedOnFullDisk = false
  #checking: Promise<void> | undefined

  /** `cleanUp` removes what only a running job needs. `onChange` is called after each change of the status. */
  constructor(deps: LocalJobDeps) {
    this.#deps = deps
    this.#record = deps.record
    const outputFile = (type: 'stdout' | 'stderr') =>
      new OutputFile(deps.directory[type], {
        head: deps.record.outputHeads?.[type] ?? keptOutput(deps.record.tags),
        onShorterHead: () => {
          const outputHeads = { stdout: this.stdout.head, stderr: this.stderr.head }
          this.#record = { ...this.#record, outputHeads }
          this.#save()
        },
      })
    this.stdout = outputFile('stdout')
    this.stderr = outputFile('stderr')
  }

  get record(): JobRecord {
    return this.#record
  }

  get hasEnded(): boolean {
    return isFinalStatus(this.#record.status)
  }

  /** Returns a new reader of the order in which the job wrote to its two outputs. */
  readOrder(): OrderMarks {
    return new OrderMarks(this.#deps.directory.order)
  }

  /** Deletes the output if the job has ended. */
  async discardOutput(): Promise<void> {
    if (!this.hasEnded) return
    const { stdout, stderr, order } = this.#deps.directory
    for (const file of [stdout, stderr, order]) await rm(file, { force: true })
  }

  /** Starts the job in its own session, so that it survives the plugin. Throws the errors of spawn. */
  async start(command: Command): Promise<void> {
    // A node stores the output of such a job, and must not begin before the job is certain to run here.
    if (keptOutput(this.#record.tags) > 0)
      this.#record = { ...this.#record, statusCode: PREPARING_CODE }
    const stdin = this.#deps.directory.takeInput()
    const [stdout, stderr] = this.#deps.directory.openOutput()
    try {
      const leader = spawn(command.exe, command.args, {
        cwd: '/',
        env: command.environment,
        detached: true,
        stdio: [stdin ?? 'ignore', stdout, stderr],
      })
      leader.unref()
      leader.once('exit', () => (this.#leaderGone = true))
      await once(leader, 'spawn')
    } finally {
      if (stdin !== undefined) closeSync(stdin)
      closeSync(stdout)
      closeSync(stderr)
    }
    const begin = performance.now()
    while (this.#record.status === 'Pending' && performance.now() - begin < START_LIMIT) {
      await delay(STEP)
      await this.check()
    }
  }

  /**
   * Resumes management of the job after a restart of the plugin. Returns false if the job had not started, because its
   * environment is lost.
   */
  async recover(): Promise<boolean> {
    if (this.hasEnded) return true
    if (this.#deps.directory.forbidBeginning()) return false
    await Promise.all([this.stdout.recover(), this.stderr.recover()])
    await this.check()
    return true
  }

  /** Checks the job and updates its status. Works for started and recovered jobs, and must run repeatedly. */
  check(): Promise<void> {
    this.#checking ??= this.#check()
      .catch((error: unknown) => {
        this.#deps.log.error({ err: error, job: this.#record.id }, 'Cannot check a job')
      })
      .finally(() => (this.#checking = undefined))
    return this.#checking
  }

  /** Controls the job. Throws a PluginError if its status does not allow the operation. */
  async control(operation: JobOperation): Promise<void> {
    const { status } = this.#record
    const isAlive = status === 'Running' || status === 'Suspended'
    switch (operation) {
      case 'suspend':
        this.#allow(status === 'Running', operation)
        await suspend(this.#processFinder())
        this.#continueDrain()
        return this.#become({ status: 'Suspended' })
      case 'resume':
        this.#allow(status === 'Suspended', operation)
        await signalAll(this.#processFinder(), ['SIGCONT'])
        return this.#become({ status: 'Running' })
      case 'stop':
        this.#allow(isAlive, operation)
        this.#record = { ...this.#record, statusCode: INTERRUPTED_CODE }
        this.#save()
        return this.#terminate()
      case 'kill':
        this.#allow(isAlive, operation)
        this.#record = { ...this.#record, killRequested: true }
        this.#save()
        await this.#sweep('SIGKILL')
        return this.#awaitEnd()
      case 'cancel':
        // If the leader takes the lock first, the job has started.
        this.#allow(status === 'Pending' && this.#deps.directory.forbidBeginning(), operation)
        await this.#deps.cleanUp()
        this.#deps.confinement.remove()
        return this.#become({ status: 'Canceled' })
    }
  }

  /** Returns the current processes of the job without its leader. */
  processes(): Process[] {
    return this.#deps.table.current(this.marks())
  }

  /** Moves those of these processes that are the job's back into its cgroup. */
  takeBack(pids: ReadonlySet<number>): void {
    for (const { pid } of this.processes()) if (pids.has(pid)) this.#deps.confinement.takeBack(pid)
  }

  /** Returns what identifies the job's processes now. */
  marks(): JobMarks {
    const { id, uid } = this.#record
    return { id, uid, leader: this.#leader(), confined: this.#deps.confinement.pids() }
  }

  /** True if the status is known to change soon. */
  get isChanging(): boolean {
    return this.#leaderGone || this.#record.status === 'Pending' || this.#isPreparing
  }

  get #isPreparing(): boolean {
    return this.#record.statusCode === PREPARING_CODE
  }

  /** The total memory of the job's processes in bytes; undefined if it is not measured. */
  get memory(): number | undefined {
    return this.#deps.confinement.memory
  }

  /** That memory without any file cache. */
  get heldMemory(): number | undefined {
    return this.#deps.confinement.heldMemory
  }

  /** Makes the kernel kill this job before any session, if it holds more `bytes` than it has requested. */
  yieldAboveRequest(bytes: number): void {
    if (bytes <= (requestedMemory(this.#record.tags) ?? Infinity)) return
    this.#hasYielded = true
    for (const { pid, uid } of this.processes()) if (uid === this.#record.uid) killFirst(pid)
  }

  /** The processor time of the job, with that of processes that have ended; undefined if it is not measured. */
  get cpuSeconds(): number | undefined {
    return this.#deps.confinement.cpuSeconds
  }

  get memoryKills(): MemoryKills | undefined {
    return this.#deps.confinement.memoryKills
  }

  /** Deletes the files of a job whose start was prevented. Throws the errors of node:fs. */
  withdraw(): void {
    this.#deps.directory.withdraw()
  }

  remove(): void {
    this.#deps.directory.remove()
  }

  /** Gives the leader some time to record the end of its killed command. */
  async #awaitEnd(): Promise<void> {
    const begin = performance.now()
    await this.check()
    while (!this.hasEnded && performance.now() - begin < END_LIMIT) {
      await delay(STEP)
      await this.check()
    }
  }

  async #check(): Promise<void> {
    if (this.hasEnded) return
    this.#beginning ??= this.#deps.directory.readBeginning()
    if (this.#beginning === undefined) {
      // Reads again, because the leader may have written the file between the two checks.
      if (!this.#leaderGone || this.#deps.directory.readBeginning() !== undefined) return
      const statusMessage = 'The job could not start. Check whether the disk is full.'
      return this.#end({
        status: 'Failed',
        statusMessage,
        exitCode: null,
        statusCode: NOT_STARTED_CODE,
      })
    }
    const { pid, startTime } = this.#beginning
    const leader = this.#leader()
    if (leader !== null && readStat(pid)?.startTime === startTime) {
      if (this.#record.status === 'Pending') this.#become({ status: 'Running', pid })
      if (this.#isPreparing && this.#deps.directory.mayBePrepared())
        this.#become({ statusCode: '' })
      const statusMessage = this.#atLimit()
      if (statusMessage !== undefined && statusMessage !== this.#record.statusMessage) {
        this.#become({ statusMessage })
      }
      this.#noteAlive()
      if (!this.#hasYielded && requestedMemory(this.#record.tags) !== undefined)
        this.yieldAboveRequest(this.heldMemory ?? 0)
      // A kill finds no process if the leader has not started the command yet.
      if (this.#record.killRequested) await this.#sweep('SIGKILL')
      await this.#sweepImage(leader)
      return this.#trim()
    }
    const { killRequested } = this.#record
    const exitCode = this.#deps.directory.readExitCode()
    const trouble = this.#deps.directory.readTrouble()
    // A container keeps the boot id of its host, but its first process is new.
    const rebooted = leader === null || startTime < (readStat(1)?.startTime ?? 0)
    const isDiskFull = (this.#endedOnFullDisk ||= this.#deps.directory.isDiskFull())
    // A job with our own account can signal its leader itself, as with `kill 0`.
    const isFromOutside = rebooted || this.#record.uid !== this.#deps.ownUid
    const isTerminated = isFromOutside && this.#deps.directory.wasTerminated()
    const ending = decideEnding({
      exitCode,
      killRequested,
      rebooted,
      isTerminated,
      trouble,
      isDiskFull,
    })
    const hasFailed = ending.status === 'Failed'
    await this.#end({
      pid,
      ...ending,
      ...(this.#isPreparing && { statusCode: '' }),
      // Only a refused start fails although its leader has recorded an exit code.
      ...(hasFailed && exitCode !== undefined && { statusCode: NOT_STARTED_CODE }),
      ...(hasFailed && exitCode === undefined && rebooted && { statusCode: SERVER_FAILED_CODE }),
      ...(rebooted && isTerminated && { statusCode: SHUTDOWN_CODE }),
      // Without its leader, a job runs until the plugin ends it.
      ...((rebooted || exitCode !== undefined) && { lastUpdateTime: this.#endTime() }),
    })
  }

  #atLimit(): string | undefined {
    const resourceLimits = withoutGpus(this.#record.resourceLimits)
    return this.#deps.confinement.atLimit({ resourceLimits })
  }

  #noteAlive(): void {
    if (performance.now() - this.#notedAt < NOTE_EVERY) return
    this.#notedAt = performance.now()
    this.#deps.directory.noteAlive()
  }

  #endTime(): string {
    const earliest = Date.parse(this.#record.lastUpdateTime)
    const time = Math.max(earliest, this.#deps.directory.readEndTime())
    return new Date(Math.min(time, Date.now())).toISOString()
  }

  async #end(ending: Ending & Partial<JobRecord>): Promise<void> {
    await this.#sweep('SIGTERM')
    // The next check tries again.
    if (!(await this.#finishOutput())) return
    await this.#trim()
    // Deleting the job's temporary files would hide how much of the peak was their cache.
    const { peakMemoryBytes } = this.#deps.confinement
    await this.#deps.cleanUp().catch((error: unknown) => {
      this.#deps.log.warn({ err: error, job: this.#record.id }, 'Cannot clean up after a job')
    })
    const { cpuSeconds, isInterrupted } = this.#deps.confinement
    const statusMessage = this.#atLimit()
    this.#become({
      ...ending,
      ...(statusMessage !== undefined && { statusMessage }),
      ...(isInterrupted && { statusCode: INTERRUPTED_CODE }),
      ...(cpuSeconds !== undefined && { cpuSeconds }),
      ...(peakMemoryBytes !== undefined && { peakMemoryBytes }),
    })
    this.#deps.confinement.remove()
  }

  /** Asks each process to end. The OCI runtime would forward the signal as a second one. */
  async #terminate(): Promise<void> {
    if (this.#record.image === undefined)
      return signalAll(this.#processFinder(), ['SIGTERM', 'SIGCONT'])
    const find = this.#processFinder()
    await signalAll(() => withoutRuntime(find(), this.#leader()?.pid), ['SIGTERM'])
    await signalAll(this.#processFinder(), ['SIGCONT'])
  }

  /** Ends what the program of an image has left in the background, because the runtime reports its exit code only afterwards. */
  async #sweepImage(leader: Leader): Promise<void> {
    const pid = this.#record.image === undefined ? undefined : this.#deps.directory.readProgram()
    if (pid === undefined) return
    const runtime = readStat(pid)?.parent
    if (runtime !== undefined && readStat(runtime)?.parent === leader.pid) return
    const find = this.#processFinder()
    await sweep(() => awaitedByRuntime(find(), leader.pid), 'SIGTERM')
  }

  async #sweep(first: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const pids = await sweep(this.#processFinder(), first, () => this.#deps.confinement.kill())
    if (pids.length === 0) return
    this.#deps.log.error({ job: this.#record.id, pids }, 'Cannot kill all processes of a job')
  }

  /** A starting drain is a descendant of the job for a moment. If it is stopped then, resuming the job does not find it. */
  #continueDrain(): void {
    const drain = this.#drain()
    if (drain && readStat(drain.pid)?.startTime === drain.startTime)
      sendSignal(drain.pid, 'SIGCONT')
  }

  #drain(): Leader | undefined {
    // After a restart of the system, the drain's id belongs to another process.
    return this.#leader() === null ? undefined : this.#deps.directory.readDrain()
  }

  async #finishOutput(): Promise<boolean> {
    const drain = this.#drain()
    return !drain || finishDrain(drain, { mayDiscard: this.#record.killRequested })
  }

  async #trim(): Promise<void> {
    const trimmed = await Promise.allSettled([this.stdout.trim(), this.stderr.trim()])
    for (const result of trimmed) {
      if (result.status === 'fulfilled') continue
      this.#deps.log.debug({ err: result.reason, job: this.#record.id }, 'Cannot trim the output')
    }
  }

  /** Returns a function that finds the job's processes. Its first call always reads the current ones. */
  #processFinder(): FindProcesses {
    let isRepeated = false
    return () => {
      const age = isRepeated ? 'recent' : 'fresh'
      isRepeated = true
      return this.#deps.table.current(this.marks(), age)
    }
  }

  #leader(): Leader | null {
    const beginning = this.#beginning
    if (beginning === undefined) return null
    return beginning.bootId === this.#deps.bootId ? beginning : null
  }

  #allow(allowed: boolean, operation: JobOperation): void {
    if (!allowed) throw wrongState(this.#record.status, operation)
  }

  #become(change: Partial<JobRecord>): void {
    if (this.hasEnded) return
    const times = { lastUpdateTime: new Date().toISOString(), noticedAt: Date.now() }
    this.#record = { ...this.#record, ...times, ...change }
    this.#save()
    this.#deps.onChange(this)
  }

  #save(): void {
    try {
      this.#deps.directory.save(this.#record)
    } catch (error) {
      // A full disk must not hide the change. After a restart, the next check detects it again.
      this.#deps.log.error({ err: error, job: this.#record.id }, 'Cannot save the record of a job')
    }
  }
}
