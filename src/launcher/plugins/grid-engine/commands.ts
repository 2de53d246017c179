import {
  type Account,
  type PluginContext,
  Refusal,
  type RunOptions,
  type RunResult,
  Unreachable,
} from '../kit/index.ts'

/** The master has not accepted a connection, so it has not seen the request. */
const NOT_CONNECTED = /got select error \((Connection refused|No route to host)\)/
/** The master may have seen the request. */
const NO_ANSWER = /commlib error|unable to (send message to|contact) qmaster|failed receiving gdi/

export class Commands {
  readonly #run: PluginContext['run']
  readonly #prefix: readonly string[]

  /** Throws if the settings are invalid. */
  constructor({ run, settings }: PluginContext) {
    const file = settings.get('settings-file') ?? ''
    if (file !== '' && !file.startsWith('/')) {
      throw new Error(`settings-file must be an absolute path, not “${file}”.`)
    }
    this.#run = run
    this.#prefix = file === '' ? [] : ['/bin/sh', '-c', '. "$0" >&2; exec "$@"', file]
  }

  /** Returns the output of a question, with times in UTC. Throws if Grid Engine does not answer it. */
  async query(words: readonly string[]): Promise<string> {
    const result = await this.#start(words, { environment: { TZ: 'UTC' } })
    if (result.exitCode === 0) return result.stdout
    throw new Error(`${words[0]} failed: ${reasonOf(result)}`)
  }

  /**
   * Returns the output of a command that changes something as an account. Throws a Refusal with Grid Engine's reason,
   * unless the reason is `harmless`.
   */
  async change(words: readonly string[], account: Account, harmless?: RegExp): Promise<string> {
    const result = await this.#start(words, { account })
    const reason = reasonOf(result)
    if (result.exitCode === 0 || harmless?.test(reason)) return result.stdout
    if (NOT_CONNECTED.test(reason)) throw new Unreachable(reason)
    if (NO_ANSWER.test(reason)) throw new Error(reason)
    throw new Refusal(`Grid Engine refused: ${reason}`)
  }

  #start(words: readonly string[], options: RunOptions): Promise<RunResult> {
    return this.#run([...this.#prefix, ...words], options)
  }
}

/** Returns what a command has printed, in one line and without the phrases around each refusal of qsub. */
function reasonOf({ stdout, stderr }: RunResult): string {
  return `${stderr}\n${stdout}`
    .replaceAll(/^(Unable to run job: )?(error: )?|^Exiting\.$/gm, '')
    .replaceAll(/\s+/g, ' ')
    .trim()
}
