import { chmodSync, mkdirSync, mkdtempSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { AtelierPaths } from '../service/job.ts'
import { type OutputForm, startWithOutputForm } from '../service/output-form.ts'
import { API_VERSION, REQUEST, RESPONSE } from '../service/protocol.ts'
import { Conversation } from './conversation.ts'
import { expect } from './verdict.ts'
import type { StartPlugin } from './running-plugin.ts'

export interface BenchOptions {
  readonly start: StartPlugin
  /** The account for the jobs. */
  readonly user: string
  /** The timeout for each response, in ms. */
  readonly timeout: number
  /** The flags for the plugin, except for its directories. */
  readonly flags: Omit<PluginFlags, 'scratchPath' | 'loggingDirectory'>
  /** The container image for all jobs, if the plugin needs one. */
  readonly image?: string | undefined
  /** The paths of Node and Atelier in jobs. */
  readonly paths: AtelierPaths
}

/** Starts plugins for checks. Their directories are in a temporary directory, which is removed at the end. */
export class Bench {
  readonly user: string
  readonly timeout: number
  readonly pluginName: string
  readonly metricsInterval: number
  readonly image: string | undefined
  readonly paths: AtelierPaths
  /** A tag that distinguishes the jobs of this run from others in the same resource manager. */
  readonly mark = `atelier-check-${crypto.randomUUID().slice(0, 8)}`
  readonly #options: BenchOptions
  readonly #root: string
  readonly #conversations: Conversation[] = []
  #shared: Conversation | undefined
  #outputForm: OutputForm = 'numbers'
  #directories = 0

  constructor(options: BenchOptions) {
    this.#options = options
    this.user = options.user
    this.timeout = options.timeout
    this.pluginName = options.flags.pluginName
    this.metricsInterval = options.flags.metricsIntervalSeconds
    this.image = options.image
    this.paths = options.paths
    this.#root = mkdtempSync(join(tmpdir(), 'atelier-check-'))
    // Jobs of other accounts must be able to enter it.
    chmodSync(this.#root, 0o711)
  }

  /** Returns the plugin that most checks share, and restarts it if it has exited. Throws CheckFailure if that fails. */
  async plugin(): Promise<Conversation> {
    this.#shared ??= await this.#startAndFindForm()
    if (this.#shared.ending !== undefined) this.#shared = await this.bootstrapped('shared')
    return this.#shared
  }

  /** The conversations with all plugins so far. */
  get conversations(): readonly Conversation[] {
    return this.#conversations
  }

  /** Returns a new name for directories. */
  newDirectoryName(): string {
    return `own-${this.#directories++}`
  }

  /** Starts a plugin with the directories of this name, and sends the bootstrap request. Throws CheckFailure. */
  async bootstrapped(place: string): Promise<Conversation> {
    const plugin = this.started(place)
    const question = { messageType: REQUEST.bootstrap, version: API_VERSION }
    const answer = await plugin.request(question, 'the bootstrap request')
    const said = JSON.stringify(answer)
    expect(
      answer.messageType === RESPONSE.bootstrap,
      `The plugin did not bootstrap but returned ${said}.`,
    )
    return plugin
  }

  /** Starts a plugin with the directories of this name, without sending a request. */
  started(place: string): Conversation {
    const scratchPath = join(this.#root, place)
    const loggingDirectory = join(this.#root, `${place}-log`)
    for (const directory of [scratchPath, loggingDirectory]) {
      mkdirSync(directory, { recursive: true })
      chmodSync(directory, 0o711)
    }
    const flags = pluginFlags({ ...this.#options.flags, scratchPath, loggingDirectory })
    const conversation = new Conversation({
      plugin: this.#options.start(flags),
      timeout: this.timeout,
    })
    conversation.outputForm = this.#outputForm
    conversation.begin()
    this.#conversations.push(conversation)
    return conversation
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#conversations.map((each) => each.kill()))
  }

  /** Kills all plugins and removes their directories. */
  async close(): Promise<void> {
    await this.killAll()
    // Jobs survive their plugin and may still write there. Not rmSync, whose retries miss files that are new.
    await rm(this.#root, { recursive: true, force: true, maxRetries: 10 })
  }

  async #startAndFindForm(): Promise<Conversation> {
    const { plugin, form } = await startWithOutputForm({
      start: () => this.bootstrapped('shared'),
      responds: (each, request) => each.request(request, 'a trial').then(Boolean, () => false),
      kill: async (each) => {
        await each.kill()
        // Its missing response is no fault.
        this.#conversations.splice(this.#conversations.indexOf(each), 1)
      },
    })
    this.#outputForm = plugin.outputForm = form
    return plugin
  }
}

interface PluginFlags {
  readonly pluginName: string
  readonly scratchPath: string
  readonly loggingDirectory: string
  readonly serverUser?: string | undefined
  readonly unprivileged: boolean
  readonly configFile?: string | undefined
  readonly metricsIntervalSeconds: number
}

/**
 * Returns the flags of Posit's Launcher in its format: `--name=value`, and 1 or 0 for booleans. It only uses flags that
 * Posit's Go SDK knows, because plugins with that SDK exit on others.
 */
function pluginFlags(flags: PluginFlags): string[] {
  return [
    '--enable-debug-logging=0',
    '--job-expiry-hours=24',
    '--heartbeat-interval-seconds=5',
    `--plugin-name=${flags.pluginName}`,
    `--scratch-path=${flags.scratchPath}`,
    '--thread-pool-size=4',
    `--logging-dir=${flags.loggingDirectory}`,
    `--plugin-metrics-interval-seconds=${flags.metricsIntervalSeconds}`,
    ...(flags.serverUser === undefined ? [] : [`--server-user=${flags.serverUser}`]),
    ...(flags.unprivileged ? ['--unprivileged=1'] : []),
    ...(flags.configFile === undefined ? [] : [`--config-file=${flags.configFile}`]),
  ]
}
