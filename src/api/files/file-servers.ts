import { PassThrough, type Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { Agent, type Dispatcher } from 'undici'
import { z } from 'zod'
import { AtelierError, systemCode } from '../../errors.ts'
import { FILE_ERRORS } from '../../files/problems.ts'
import type { Need } from '../../sessions/helper/next-helper-step.ts'
import { ideConnector, type IdeAddress } from '../../sessions/ide-connection.ts'
import { tryJson } from '../../system/fallbacks.ts'

/** HTTP needs a host, which a unix socket does not have. */
const ORIGIN = 'http://files'
const CONNECT_MS = 5000
/** The timeout for requests that only read metadata of files, in ms. */
const LOOK_MS = 20_000
/** How long a file server runs after the last request, in ms. */
const IDLE_MS = 5 * 60_000
/** A larger answer cannot come from a file server of ours. */
const ANSWER_BYTES = 32 * 1024 * 1024

/** A file server takes a query of 1 MiB, of which paths may have this much. */
const PATHS_BYTES = 900 * 1024

/** For a file server that does not know an operation. */
const OUTDATED =
  'The cluster has the programs of an older Atelier than this server. Ask an administrator to update them, on Kubernetes in the setting programs.image.'

const refusal = z.object({ code: z.enum(FILE_ERRORS), message: z.string().max(20_000) })

/** An operation of the file server with its arguments. */
interface FileRequest {
  readonly operation: string
  readonly ask: object
  readonly body?: Readable
  /** True if the answer may take long, for example because it depends on the number of files. */
  readonly isLong?: boolean
  /** The default is `work`. */
  readonly need?: Need | undefined
}

interface Running {
  readonly agent: Agent
  /** Closes the connection that keeps the server running. */
  readonly release: () => void
  /** The number of requests in progress. */
  requests: number
  /** When the last request ended, by the monotonic clock. */
  usedAt: number
  idle: NodeJS.Timeout | undefined
}

/** Starts file servers. One that no node connects to ends after a minute. */
export interface FileServerLocator {
  /** Returns where a file server of the user listens. Throws LAUNCHER_UNAVAILABLE. */
  locate(user: string, need: Need): Promise<IdeAddress>
  isStarting?(user: string): boolean
  /** Ends the starts that are in progress. */
  stop?(): Promise<void>
}

interface FileServersDeps {
  readonly locator: FileServerLocator
  /** True if a file server starts so quickly that it need not wait for further requests. */
  readonly startsQuickly?: boolean
  /** Throws if the name has passed to another account. A running server has the earlier uid, which may be another person's. */
  readonly requireSameAccount: (user: string) => Promise<void>
}

/**
 * Connects to a file server for each user who uses files, on this server or in a helper. It starts with the first request and
 * ends some minutes after the last one. Its answers are untrusted, because its user could change them.
 */
export class FileServers {
  readonly #deps: FileServersDeps
  readonly #servers = new Map<string, Promise<Running>>()

  constructor(deps: FileServersDeps) {
    this.#deps = deps
  }

  /** Returns the answer of a user's file server, checked with the schema. Throws its errors and LAUNCHER_UNAVAILABLE. */
  async request<S extends z.ZodType>(
    user: string,
    schema: S,
    request: FileRequest,
  ): Promise<z.output<S>> {
    const { body } = await this.open(user, request)
    const read = schema.safeParse(tryJson(await textOf(body)))
    if (read.success) return read.data
    throw filesUnavailable(read.error)
  }

  /** Like `request`, for a single request while the user may not be looking at files. It leaves no idle process behind. */
  async requestOnce<S extends z.ZodType>(
    user: string,
    schema: S,
    request: FileRequest,
  ): Promise<z.output<S>> {
    const isOwn = this.#deps.startsQuickly === true && !this.isInUse(user)
    try {
      return await this.request(user, schema, request)
    } finally {
      // The request counts as open until its body has closed.
      await setImmediate()
      if (isOwn) await this.leaveIfUnused(user, 0).catch(() => undefined)
    }
  }

  /** Sends a request to a user's file server, and returns the response when it begins. Throws like `request`. */
  async open(user: string, request: FileRequest): Promise<Dispatcher.ResponseData> {
    await this.#deps.requireSameAccount(user)
    const server = await this.#serverOf(user, request.need ?? 'work')
    const answer = await this.#send(server, request).catch((error: unknown) => {
      if (!isGone(error)) throw filesUnavailable(error)
      // The server was killed, and nothing has been sent.
      server.release()
      return undefined
    })
    if (answer === undefined) {
      if (request.body?.destroyed === true) throw filesUnavailable()
      return this.open(user, request)
    }
    if (answer.statusCode < 400 || answer.statusCode === 416) return answer
    const text = await textOf(answer.body)
    if (answer.statusCode === 404 && text === '')
      throw new AtelierError('LAUNCHER_UNAVAILABLE', OUTDATED)
    const reported = refusal.safeParse(tryJson(text))
    throw reported.success
      ? new AtelierError(reported.data.code, reported.data.message)
      : filesUnavailable()
  }

  /** True if this node has a file server of the user, or is starting one. */
  isInUse(user: string): boolean {
    return this.#servers.has(user) || this.#deps.locator.isStarting?.(user) === true
  }

  /** Leaves the user's file server at once, because the name has lost that account. */
  async leave(user: string): Promise<void> {
    const server = await this.#servers.get(user)?.catch(() => undefined)
    server?.release()
  }

  /** Leaves the user's file server if it has had no request for this time. It ends unless other nodes use it. */
  async leaveIfUnused(user: string, unusedMs: number): Promise<void> {
    const server = await this.#servers.get(user)
    if (server?.requests === 0 && performance.now() - server.usedAt >= unusedMs) server.release()
  }

  /** Leaves all file servers. Their users' uploads continue at another node. */
  async stop(): Promise<void> {
    await this.#deps.locator.stop?.()
    const servers = [...this.#servers.values()]
    this.#servers.clear()
    await Promise.all(servers.map(async (server) => (await server.catch(() => null))?.release()))
  }

  async #send(
    server: Running,
    { operation, ask, body, isLong = false }: FileRequest,
  ): Promise<Dispatcher.ResponseData> {
    server.requests += 1
    clearTimeout(server.idle)
    const end = (): void => {
      server.requests -= 1
      server.usedAt = performance.now()
      if (server.requests > 0) return
      server.idle = setTimeout(() => server.release(), IDLE_MS).unref()
    }
    try {
      const answer = await server.agent.request({
        origin: ORIGIN,
        path: `/${operation}?${encodeURIComponent(JSON.stringify(ask))}`,
        method: 'POST',
        ...(body !== undefined && { body }),
        headersTimeout: isLong || body !== undefined ? 0 : LOOK_MS,
        bodyTimeout: 0,
      })
      answer.body.once('close', end)
      return answer
    } catch (error) {
      end()
      throw error
    }
  }

  async #serverOf(user: string, need: Need): Promise<Running> {
    const running = this.#servers.get(user)
    if (running !== undefined) return running
    const place = await this.#deps.locator.locate(user, need)
    const known = this.#servers.get(user)
    if (known !== undefined) return known
    const forget = (): void => {
      if (this.#servers.get(user) === held) this.#servers.delete(user)
    }
    const held = hold(place, forget)
    this.#servers.set(user, held)
    held.catch(forget)
    return held
  }
}

/** Opens the connection that keeps a file server running. `forget` is called when it closes. */
async function hold(place: IdeAddress, forget: () => void): Promise<Running> {
  const agent = new Agent({ connect: ideConnector(place, CONNECT_MS, LOOK_MS) })
  const release = (): void => {
    forget()
    void agent.destroy()
  }
  try {
    const request = { origin: ORIGIN, path: '/hold', method: 'POST', bodyTimeout: 0 } as const
    const { body } = await agent.request({ ...request, headersTimeout: LOOK_MS })
    // The server has ended, or this node no longer needs it.
    body.on('error', release).once('close', release).resume()
    return { agent, release, requests: 0, usedAt: performance.now(), idle: undefined }
  } catch (error) {
    release()
    throw filesUnavailable(error)
  }
}

/**
 * Returns the body of a request as a stream that may be destroyed. To destroy the request itself would close its
 * connection, and the client would not get the answer.
 */
export function separateBody(request: Readable): Readable {
  const body = new PassThrough()
  request.pipe(body)
  const onGone = (): void => void body.destroy(new AtelierError('CLIENT_GONE'))
  request.once('aborted', onGone).once('error', onGone)
  body
    .on('error', () => undefined)
    .once('close', () => {
      request.unpipe(body)
      request.resume()
    })
  return body
}

/** Splits paths into lists that each fit into one request to a file server. */
export function splitPaths(paths: readonly string[]): readonly (readonly string[])[] {
  const lists: string[][] = []
  let room = 0
  for (const path of paths) {
    const { length } = encodeURIComponent(`${JSON.stringify(path)},`)
    if (length > room) {
      lists.push([])
      room = PATHS_BYTES
    }
    lists.at(-1)?.push(path)
    room -= length
  }
  return lists
}

/** True if no server listens on the socket, or if the host of a helper is lost. */
function isGone(error: unknown): boolean {
  if (error instanceof AtelierError) return error.code === 'IDE_UNREACHABLE'
  const code = systemCode(error)
  const isConnecting = error instanceof Error && error.name === 'AgentError'
  return (
    code === 'ECONNREFUSED' || code === 'EHOSTUNREACH' || (isConnecting && code === 'ETIMEDOUT')
  )
}

/** Returns the error for a file server that does not respond. */
export function filesUnavailable(cause?: unknown): AtelierError {
  const message = 'Your files do not respond. Try again shortly.'
  return new AtelierError('LAUNCHER_UNAVAILABLE', message, { cause })
}

async function textOf(body: Dispatcher.ResponseData['body']): Promise<string> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > ANSWER_BYTES) throw filesUnavailable()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
