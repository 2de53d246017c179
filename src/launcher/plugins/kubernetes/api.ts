import { existsSync } from 'node:fs'
import type { RequestOptions } from 'node:https'
import { PassThrough } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { type Cluster, Exec, KubeConfig } from '@kubernetes/client-node'
import { Agent, type Dispatcher, ProxyAgent, request } from 'undici'
import type { z } from 'zod'
import { errorMessage } from '../../../errors.ts'
import { tryJson } from '../../../system/fallbacks.ts'
import { trustedCertificates, trustedContext } from '../../../system/trusted-certificates.ts'
import { invalidConfig } from '../kit/plugin-server.ts'
import { apiStatus } from './objects.ts'

/** Kubernetes refuses a request. `message` is its own explanation. */
export class ApiRefusal extends Error {
  override readonly name = 'ApiRefusal'
  readonly status: number
  /** A word for programs, such as `AlreadyExists`; empty if Kubernetes gives none. */
  readonly reason: string

  constructor(status: number, message: string, reason = '') {
    super(message)
    this.status = status
    this.reason = reason
  }
}

/** Returns whether Kubernetes has refused a request with this HTTP status. */
export function isRefusal(error: unknown, status: number): boolean {
  return error instanceof ApiRefusal && error.status === status
}

/** Kubernetes did not answer, so it may or may not have done what we asked. */
export class NoResponse extends Error {
  override readonly name = 'NoResponse'
}

/** How long the API may take to answer, in ms. It is shorter than the Launcher's time limit for a request. */
const ANSWER_WITHIN = 10_000

const CREATE_ATTEMPTS = 10
const FORBIDDEN = 403
const PATCH = 'application/merge-patch+json'

type Query = Readonly<Record<string, string | number | boolean | undefined>>

interface ApiRequest {
  readonly query?: Query
  readonly body?: object
  readonly signal?: AbortSignal | undefined
}

/** The API of a Kubernetes cluster, and the namespace for our objects. */
export class KubernetesApi {
  readonly namespace: string
  readonly #config: KubeConfig
  readonly #server: string
  #connection: { readonly mark: string; readonly dispatcher: Dispatcher } | undefined

  readonly #timeoutMs: number

  /** `answerWithin` is in ms. Throws a PluginConfigError if the configuration names no cluster. */
  constructor({
    config,
    namespace,
    answerWithin = ANSWER_WITHIN,
  }: {
    config: KubeConfig
    namespace?: string | undefined
    answerWithin?: number
  }) {
    const cluster = config.getCurrentCluster()
    if (cluster === null) {
      throw invalidConfig('The kubeconfig file has no current context with a cluster.')
    }
    this.#config = config
    this.#timeoutMs = answerWithin
    this.#server = cluster.server.replace(/\/+$/, '')
    const context = config.getContextObject(config.getCurrentContext())
    this.namespace = namespace ?? (context?.namespace || 'default')
  }

  /** Returns the path of objects in our namespace, such as `/apis/batch/v1/namespaces/ours/jobs`. */
  path(group: 'api/v1' | 'apis/batch/v1' | 'apis/metrics.k8s.io/v1beta1', ...names: string[]) {
    const own = ['namespaces', this.namespace, ...names].map(encodeURIComponent)
    return `/${group}/${own.join('/')}`
  }

  async get<S extends z.ZodType>(path: string, schema: S, more: ApiRequest = {}) {
    return schema.parse(await this.#request('GET', path, more))
  }

  async create<S extends z.ZodType>(path: string, body: object, schema: S, query: Query = {}) {
    for (let attempt = 1; ; attempt++) {
      try {
        return schema.parse(await this.#request('POST', path, { body, query }))
      } catch (error) {
        // Objects that are created at the same time compete for the counters of a quota.
        if (!(error instanceof ApiRefusal && error.reason === 'Conflict')) throw error
        if (attempt === CREATE_ATTEMPTS) throw noResponse(error)
      }
    }
  }

  /** Changes an object by a merge patch. */
  async patch<S extends z.ZodType>(path: string, body: object, schema: S) {
    return schema.parse(await this.#request('PATCH', path, { body }))
  }

  /** Deletes an object. Returns false if it does not exist. */
  async delete(path: string, body: object = {}): Promise<boolean> {
    try {
      await this.#request('DELETE', path, { body })
      return true
    } catch (error) {
      if (error instanceof ApiRefusal && error.status === 404) return false
      throw error
    }
  }

  /**
   * Yields the bytes of an endless answer. Throws NoResponse if the connection breaks, or if nothing arrives for `silence`
   * ms (0 means any time).
   */
  async *stream(
    path: string,
    { query, signal, silence }: ApiRequest & { readonly silence: number },
  ): AsyncGenerator<Buffer> {
    const answer = await this.#send('GET', path, { query: query ?? {}, signal }, silence)
    try {
      for await (const bytes of answer.body) yield bytes as Buffer
    } catch (error) {
      if (signal?.aborted) return
      throw noResponse(error)
    }
  }

  /** Runs a command in a container. Returns whether it succeeded. */
  async execute(pod: string, container: string, command: string[]): Promise<boolean> {
    const outcome = new Promise<boolean>((resolve, reject) => {
      new Exec(this.#config)
        .exec(
          this.namespace,
          pod,
          container,
          command,
          new PassThrough().resume(),
          null,
          null,
          false,
          ({ status }) => resolve(status === 'Success'),
        )
        .then((socket) => {
          socket.onclose = () => resolve(false)
        }, reject)
    })
    const limit = delay(this.#timeoutMs, false, { ref: false })
    return Promise.race([outcome, limit]).catch(() => false)
  }

  async close(): Promise<void> {
    await this.#connection?.dispatcher.destroy()
  }

  async #request(method: Dispatcher.HttpMethod, path: string, more: ApiRequest): Promise<unknown> {
    const { body } = await this.#send(method, path, more, this.#timeoutMs)
    try {
      return await body.json()
    } catch (error) {
      throw noResponse(error)
    }
  }

  /** An API server that starts forbids everything until it has read its roles. So only a ready server's refusal counts. */
  async #send(method: Dispatcher.HttpMethod, path: string, more: ApiRequest, silence: number) {
    const send = () => this.#sendOnce(method, path, more, silence)
    try {
      return await send()
    } catch (error) {
      if (!isForbidden(error)) throw error
    }
    try {
      const { body } = await this.#sendOnce(
        'GET',
        '/readyz',
        { signal: more.signal },
        this.#timeoutMs,
      )
      await body.dump()
    } catch (error) {
      if (error instanceof NoResponse || isForbidden(error)) {
        throw new NoResponse('The API server is not ready.', { cause: error })
      }
    }
    return send()
  }

  async #sendOnce(
    method: Dispatcher.HttpMethod,
    path: string,
    { query = {}, body, signal }: ApiRequest,
    silence: number,
  ) {
    const { dispatcher, headers } = await this.#connect()
    const url = new URL(this.#server + path)
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(name, String(value))
    }
    const answer = await request(url, {
      method,
      dispatcher,
      signal: signal ?? null,
      headersTimeout: this.#timeoutMs,
      bodyTimeout: silence,
      headers: {
        ...headers,
        accept: 'application/json, */*',
        ...(body && { 'content-type': method === 'PATCH' ? PATCH : 'application/json' }),
      },
      ...(body && { body: JSON.stringify(body) }),
    }).catch((error: unknown) => {
      throw noResponse(error)
    })
    const { statusCode } = answer
    if (statusCode < 300) return answer
    const said = await answer.body.text().catch(() => '')
    const status = statusIn(said)
    const message = status.message || `HTTP status ${statusCode}`
    // Behind these, the request may have been carried out, or may succeed later.
    if (statusCode >= 500 || statusCode === 429) throw new NoResponse(message)
    throw new ApiRefusal(statusCode, message, status.reason)
  }

  /** Returns the connections to use, and the headers that sign in. Certificates and tokens may change at any time. */
  async #connect() {
    const options: RequestOptions = {}
    try {
      await this.#config.applyToHTTPSOptions(options)
    } catch (error) {
      throw noResponse(error)
    }
    const { ca, cert, key, servername, rejectUnauthorized, auth } = options
    const tls = { ca, cert, key, servername, rejectUnauthorized }
    const mark = Object.values(tls).map(String).join('\n')
    if (this.#connection?.mark !== mark) {
      const connect = Object.fromEntries(
        Object.entries(tls).filter(([, value]) => value !== undefined),
      )
      const proxy = this.#config.getCurrentCluster()?.proxyUrl
      // With HTTP/2, one dead connection would hold up all requests and watches.
      const allowH2 = false
      const dispatcher = proxy
        ? new ProxyAgent({
            uri: proxy,
            allowH2,
            requestTls: connect,
            proxyTls: { secureContext: trustedContext() },
          })
        : new Agent({ allowH2, connect: { ...connect, timeout: this.#timeoutMs } })
      this.#connection = { mark, dispatcher }
    }
    const basic = auth && { authorization: `Basic ${Buffer.from(auth).toString('base64')}` }
    const own = Object.entries(options.headers ?? {}).map(([name, value]) => [name, String(value)])
    const headers: Record<string, string> = { ...Object.fromEntries(own), ...basic }
    return { dispatcher: this.#connection.dispatcher, headers }
  }
}

function isForbidden(error: unknown): boolean {
  return error instanceof ApiRefusal && error.status === FORBIDDEN
}

function statusIn(said: string): { readonly message: string; readonly reason: string } {
  const { data } = apiStatus.safeParse(tryJson(said))
  return data ?? { message: said.slice(0, 500).trim(), reason: '' }
}

function noResponse(cause: unknown): NoResponse {
  return new NoResponse(errorMessage(cause), { cause })
}

/** Like kubectl, trusts the authorities of this system if the kubeconfig file names none. */
function withSystemTrust(cluster: Cluster): Cluster {
  const { server, caData, caFile, skipTLSVerify } = cluster
  if (caData || caFile || skipTLSVerify || !server.startsWith('https:')) return cluster
  return { ...cluster, caData: Buffer.from(trustedCertificates().join('\n')).toString('base64') }
}

/** The address of the API in the environment of each pod. */
const OWN_CLUSTER = 'KUBERNETES_SERVICE_HOST'

/**
 * Reads how to reach the cluster: from a kubeconfig file, else from the pod in which we run. Throws a PluginConfigError if
 * there is neither. It never guesses another address.
 */
export function readKubeConfig(
  file: string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): KubeConfig {
  const config = new KubeConfig()
  if (file === undefined) {
    if (environment[OWN_CLUSTER]) {
      config.loadFromCluster()
      return config
    }
    throw invalidConfig(
      'kubeconfig is missing. Only a Launcher that runs in Kubernetes needs none.',
    )
  }
  if (!existsSync(file)) throw invalidConfig(`The kubeconfig file ${file} does not exist.`)
  try {
    config.loadFromFile(file)
    config.clusters = config.clusters.map(withSystemTrust)
    return config
  } catch (error) {
    throw invalidConfig(`The kubeconfig file ${file} is invalid: ${errorMessage(error)}`)
  }
}
