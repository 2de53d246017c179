import type { Dispatcher } from 'undici'

/** Browsers request this path from every app, so a request for it has no effect. */
const PROBE_PATH = '/favicon.ico'
const PROBE_TIMEOUT_MS = 5000

/**
 * Finds out whether a web app accepts the Host header of its own address. FastAPI, Flask and others build URLs from
 * this header, so they need the name that the browser uses. Vite, Django and others refuse names that they do not know,
 * so they need `localhost`.
 */
export class AppHost {
  readonly #app: Pick<Dispatcher, 'request'>
  readonly #local: string
  readonly #probes = new Map<string, Promise<void>>()
  readonly #accepted = new Set<string>()

  /** `local` is the app's address on its own host: `localhost:<port>`. */
  constructor(app: Pick<Dispatcher, 'request'>, local: string) {
    this.#app = app
    this.#local = local
  }

  /** Probes the app once for each host name. If the app does not respond, the next call probes again. Never throws. */
  probe(host: string): Promise<void> {
    const name = nameOf(host)
    const known = this.#probes.get(name)
    if (known !== undefined) return known
    const probe = this.#compare(host).catch(() => void this.#probes.delete(name))
    this.#probes.set(name, probe)
    return probe
  }

  /** Returns the Host header for the app: the browser's if a probe has shown that the app accepts it. */
  headerFor(host: string | undefined): string {
    return host !== undefined && this.#accepted.has(nameOf(host)) ? host : this.#local
  }

  /** Frameworks refuse a name with 400, 403, 421 or even 200, so any difference counts as a refusal. */
  async #compare(host: string): Promise<void> {
    const status = await this.#statusFor(host)
    if (status === (await this.#statusFor(this.#local))) this.#accepted.add(nameOf(host))
  }

  async #statusFor(host: string): Promise<number> {
    const { statusCode, body } = await this.#app.request({
      method: 'HEAD',
      path: PROBE_PATH,
      headers: { host },
      signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
    })
    await body.dump()
    return statusCode
  }
}

/** Drops the port, which frameworks ignore and which clients can choose freely. */
function nameOf(host: string): string {
  return host.replace(/:\d*$/, '').toLowerCase()
}
