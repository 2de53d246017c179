import { dirname, join } from 'node:path'
import { PassThrough, type Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { nanoid } from 'nanoid'
import { Agent, type Dispatcher } from 'undici'
import { z } from 'zod'
import { AtelierError, systemCode } from '../../errors.ts'
import { isFinalStatus } from '../../launcher/service/job.ts'
import type { Launcher } from '../../launcher/service/launcher.ts'
import { connectToIde, ideConnector, type IdePlace } from '../../sessions/ide-connection.ts'
import type { OwnProgram } from '../../sessions/ides/ide.ts'
import { FILE_ERRORS } from '../../files/problems.ts'

/** HTTP needs a host, which a unix socket does not have. */
const ORIGIN = 'http://files'
/** How long a file server may take to start, in ms. */
const START_MS = 20_000
const LOOK_AGAIN_MS = 20
const CONNECT_MS = 5000
/** The timeout for requests that only read metadata of files, in ms. */
const LOOK_MS = 20_000
/** How long a file server runs after the last request, in ms. */
const IDLE_MS = 5 * 60_000
/** A larger answer cannot come from a file server of ours. */
const ANSWER_BYTES = 32 * 1024 * 1024
/** Calls of the file system that wait for a slow disk must not delay others. */
const THREADS = '16'

const refusal = z.object({ code: z.enum(FILE_ERRORS), message: z.string().max(20_000) })

/** An operation of the file server with its arguments. */
interface FileRequest {
  readonly operation: string
  readonly ask: object
  readonly body?: Readable
  /** True if the answer may take long, for example because it depends on the number of files. */
  readonly isLong?: boolean
}

interface Running {
  readonly agent: Agent
  /** Closes the connection that keeps the server running. */
  readonly release: () => void
  /** The number of requests in progress. */
  requests: number
  idle: NodeJS.Timeout | undefined
}

/**
 * Runs a file server for each user who uses files, as a job of the Launcher. It starts with the first request and
 * ends some minutes after the last one. Its answers are untrusted, because its user could change them.
 */
export class FileServers {
  readonly #parts: {
    readonly launcher: Pick<Launcher, 'submit' | 'get' | 'network' | 'control'>
    readonly program: OwnProgram
  }
  readonly #servers = new Map<string, Promise<Running>>()

  constructor(parts: {
    readonly launcher: Pick<Launcher, 'submit' | 'get' | 'network' | 'control'>
    readonly program: OwnProgram
  }) {
    this.#parts = parts
  }

  /** Returns the answer of a user's file server, checked with the schema. Throws its errors and LAUNCHER_UNAVAILABLE. */
  async ask<S extends z.ZodType>(
    user: string,
    schema: S,
    request: FileRequest,
  ): Promise<z.output<S>> {
    const { body } = await this.open(user, request)
    const read = schema.safeParse(parsed(await textOf(body)))
    if (read.success) return read.data
    throw unavailable(read.error)
  }

  /** Sends a request to a user's file server, and returns the response when it begins. Throws like `ask`. */
  async open(user: string, request: FileRequest): Promise<Dispatcher.ResponseData> {
    const server = await this.#serverOf(user)
    const answer = await this.#send(server, request).catch((error: unknown) => {
      if (!isGone(error)) throw unavailable(error)
      // The server was killed, and nothing has been sent.
      server.release()
      return undefined
    })
    if (answer === undefined) {
      if (request.body?.destroyed === true) throw unavailable()
      return this.open(user, request)
    }
    if (answer.statusCode < 400 || answer.statusCode === 416) return answer
    const reported = refusal.safeParse(parsed(await textOf(answer.body)))
    throw reported.success
      ? new AtelierError(reported.data.code, reported.data.message)
      : unavailable()
  }

  /** Ends all file servers. Their users' uploads continue at another node. */
  async stop(): Promise<void> {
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

  #serverOf(user: string): Promise<Running> {
    const known = this.#servers.get(user)
    if (known !== undefined) return known
    const forget = (): void => {
      if (this.#servers.get(user) === starting) this.#servers.delete(user)
    }
    const starting = this.#start(user, forget)
    this.#servers.set(user, starting)
    starting.catch(forget)
    return starting
  }

  async #start(user: string, forget: () => void): Promise<Running> {
    const { launcher, program } = this.#parts
    const { id: job } = await launcher.submit(
      {
        user,
        name: 'files',
        exe: program.node,
        args: [join(dirname(program.script), 'files.js')],
        environment: { UV_THREADPOOL_SIZE: THREADS },
        workingDirectory: '/',
        tags: ['atelier-files'],
      },
      `files.${nanoid()}`,
    )
    try {
      const agent = new Agent({ connect: ideConnector(await this.#placeOf(job), CONNECT_MS) })
      const { body } = await agent.request({
        origin: ORIGIN,
        path: '/hold',
        method: 'POST',
        bodyTimeout: 0,
      })
      const release = (): void => {
        forget()
        void agent.destroy()
      }
      // The server has ended, or this node no longer needs it.
      body.on('error', release).once('close', release).resume()
      return { agent, release, requests: 0, idle: undefined }
    } catch (error) {
      await launcher.control(job, 'kill').catch(() => undefined)
      throw error instanceof AtelierError ? error : unavailable(error)
    }
  }

  /** Waits until a file server listens. */
  async #placeOf(job: string): Promise<IdePlace> {
    const { launcher } = this.#parts
    const deadline = performance.now() + START_MS
    let last: unknown
    while (performance.now() < deadline) {
      try {
        const { socket } = await launcher.network(job)
        if (socket === null) throw new Error('This Launcher cluster has no sockets.')
        const place = { kind: 'socket', path: socket } as const
        const connection = await connectToIde(place, CONNECT_MS)
        connection.destroy()
        return place
      } catch (error) {
        last = error
      }
      const found = await launcher.get(job)
      if (found === undefined || isFinalStatus(found.status)) break
      await delay(LOOK_AGAIN_MS)
    }
    throw unavailable(last)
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

/** True if no server listens on the socket. */
function isGone(error: unknown): boolean {
  if (error instanceof AtelierError) return error.code === 'IDE_UNREACHABLE'
  return systemCode(error) === 'ECONNREFUSED'
}

function unavailable(cause?: unknown): AtelierError {
  const message = 'Your files do not respond. Try again shortly.'
  return new AtelierError('LAUNCHER_UNAVAILABLE', message, { cause })
}

async function textOf(body: Dispatcher.ResponseData['body']): Promise<string> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > ANSWER_BYTES) throw unavailable()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
