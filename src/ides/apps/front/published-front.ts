import type { IncomingMessage, ServerResponse } from 'node:http'
import { join } from 'node:path'
import { errorMessage } from '../../../errors.ts'
import { writeCopy } from './app-copy.ts'
import { type FrontSettings, WANTS_FILES } from './protocol.ts'

/** How long a starting app may answer with errors, in ms. Streamlit listens a moment before it works. */
const FAILING_MS = 3000

const OPEN_PORT =
  'Other accounts of this host could use the app at its port, whoever its readers are. Run it where launcher.private_ports applies, or let it listen on $ATELIER_SOCKET.'

/** What the front of a published app adds: it gets the app's files from the node, and ends an app that must not go live. */
export class PublishedFront {
  readonly #settings: NonNullable<FrontSettings['published']>
  readonly #directory: string
  readonly #copy = Promise.withResolvers<string>()
  readonly #refusal = Promise.withResolvers<never>()
  #state: 'waiting' | 'receiving' | 'received' = 'waiting'
  #failingSince: number | undefined

  constructor(settings: NonNullable<FrontSettings['published']>, directory: string) {
    this.#settings = settings
    this.#directory = directory
  }

  /** Resolves with the folder of the copy. */
  get copy(): Promise<string> {
    return this.#copy.promise
  }

  /** The line of the log that explains the usual errors of an app that has worked in its project. */
  get copyNote(): string {
    return `atelier: The app runs in a read-only copy of ${this.#settings.folder}. Name as live what it writes, and its files outside that folder.`
  }

  /** Rejects with the reason if the app must end. */
  get refusal(): Promise<never> {
    return this.#refusal.promise
  }

  /** Answers all requests until the files have arrived. Returns whether it has taken this one. */
  receive(request: IncomingMessage, response: ServerResponse): boolean {
    if (this.#state === 'received') return false
    if (this.#state === 'waiting' && request.method === 'PUT') void this.#write(request, response)
    else response.writeHead(this.#state === 'waiting' ? WANTS_FILES : 503).end()
    return true
  }

  /** Returns whether an answer with this status shows that the app works. */
  readonly isWorking = (status: number): boolean => {
    if (status < 500) return true
    this.#failingSince ??= performance.now()
    if (this.#settings.isTrial && performance.now() - this.#failingSince > FAILING_MS)
      this.#refusal.reject(new Error(`It answers with status ${status}.`))
    return false
  }

  /** Never resolves, so that the app does not become ready. */
  refuseOpenPort(): Promise<never> {
    this.#refusal.reject(new Error(OPEN_PORT))
    return new Promise(() => {})
  }

  async #write(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#state = 'receiving'
    try {
      const root = join(this.#directory, 'app')
      this.#copy.resolve(await writeCopy(request, root, this.#settings.folder))
      this.#state = 'received'
    } catch (error) {
      // If the node has broken off, it or its successor sends the files again.
      if (error === request.errored) this.#state = 'waiting'
      else this.#copy.reject(new Error(`Its files cannot be written: ${errorMessage(error)}`))
    }
    response.end()
  }
}
