import { z } from 'zod'
import { withSeen } from '../../system/seen-query.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import type { ApiClient } from './api-client.ts'
import { tokenBody } from './own-tokens.ts'

// Loose objects, so that --json prints all fields of the API.
const userBody = z.looseObject({
  name: z.string(),
  access: z.string(),
  refusal: z.string().nullable(),
  role: z.string().nullable(),
  uid: z.number().nullable(),
  issuer: z.string().nullable(),
  subject: z.string().nullable(),
  signedInAt: z.string().nullable(),
  accessEndsAt: z.string().nullable(),
  realName: z.string().optional(),
  email: z.string().optional(),
  isAdministrator: z.boolean().optional(),
  tokenSubject: z.string().optional(),
  lastActiveAt: z.string().nullish(),
  alias: z.string().nullish(),
  warning: z.string().nullish(),
  accessVersion: z.string().optional(),
  lock: z.looseObject({ at: z.string(), by: z.string(), reason: z.string().nullable() }).nullable(),
  counts: z.looseObject({
    sessions: z.number(),
    jobs: z.number(),
    tokens: z.number(),
    schedules: z.number(),
  }),
})
const named = z.looseObject({ id: z.string(), name: z.string().nullable() })
const detailsBody = userBody.extend({
  sessions: z.array(named.extend({ state: z.string() })),
  warnings: z.array(z.string()).optional(),
  roles: z.array(z.string()).optional(),
  failedSessions: z
    .array(named.extend({ reason: z.string().nullable(), at: z.string() }))
    .optional(),
  jobs: z.array(named.extend({ state: z.string() })),
  tokens: z.array(tokenBody),
  schedules: z.array(named.extend({ enabled: z.boolean() })),
})
const logBody = z.looseObject({ reason: z.string().nullable(), logTail: z.string().nullable() })
const pageBody = z.object({
  items: z.array(userBody),
  next: z.string().nullable(),
  group: z.string().optional(),
})

/** How long a page of users may take, in ms, because the node may have to ask a directory about each one. */
const PAGE_MS = 60_000

export type ClusterUser = z.infer<typeof userBody>

/** A user with sessions, jobs, tokens and schedules. */
export type UserDetails = z.infer<typeof detailsBody>

/** Calls the API for the users of the cluster, as an administrator. */
export class ClusterUsers extends ApiCalls {
  readonly #patientClient: Pick<ApiClient, 'request'>

  constructor(options: { readonly client: ApiClient }) {
    super(options)
    this.#patientClient = options.client.waitingUpTo(PAGE_MS)
  }

  /** Returns all users or the members of a group, by name. */
  async list(group?: string): Promise<readonly ClusterUser[]> {
    const users: ClusterUser[] = []
    for (let after: string | null = ''; after !== null;) {
      const query: string = new URLSearchParams({
        after,
        limit: '200',
        ...(group && { group }),
      }).toString()
      const path = `/api/v1/users?${query}`
      const { items, next, ...page }: z.infer<typeof pageBody> = pageBody.parse(
        await this.#patientClient.request('GET', path),
      )
      if (group !== undefined && page.group !== group) {
        throw new CommandFailure('FAILED', 'This node cannot select by group. Upgrade it first.')
      }
      users.push(...items)
      after = next
    }
    return users
  }

  async get(name: string): Promise<UserDetails> {
    return detailsBody.parse(await this.client.request('GET', pathOf(name)))
  }

  async add(name: string): Promise<UserDetails> {
    return detailsBody.parse(await this.client.request('POST', '/api/v1/users', { name }))
  }

  /** Returns why a session of the user has failed. */
  async log(name: string, id: string): Promise<z.infer<typeof logBody>> {
    const path = `${pathOf(name)}/sessions/${encodeURIComponent(id)}/log`
    return logBody.parse(await this.client.request('GET', path))
  }

  /** Locks a user. Like an unlock, it names the user's state, so that a node that hangs cannot apply it after a later change. */
  async lock(
    name: string,
    request: { readonly reason: string | null; readonly stopWork: boolean },
    seen?: string,
  ): Promise<UserDetails> {
    // A lock may be urgent, and an account can be locked before its first sign-in.
    const accessVersion = seen ?? (await this.get(name).catch(() => undefined))?.accessVersion
    const path = withSeen(`${pathOf(name)}/lock`, { accessVersion })
    return detailsBody.parse(await this.client.request('PUT', path, request))
  }

  async unlock(name: string, seen?: string): Promise<UserDetails> {
    const accessVersion = seen ?? (await this.get(name).catch(ignoreMissingRight))?.accessVersion
    const path = withSeen(`${pathOf(name)}/lock`, { accessVersion })
    return detailsBody.parse(await this.client.request('DELETE', path))
  }

  async rebind(name: string): Promise<UserDetails> {
    return detailsBody.parse(await this.client.request('POST', `${pathOf(name)}/rebind`))
  }

  async rename(
    name: string,
    request: { readonly to: string; readonly keepAccount: boolean },
  ): Promise<UserDetails> {
    return detailsBody.parse(await this.client.request('POST', `${pathOf(name)}/rename`, request))
  }

  /** Frees a name, and returns the user who has its data now, and warnings about files that stay. */
  async release(
    name: string,
    dataTo: string | null,
  ): Promise<{ readonly dataTo: string; readonly warnings: readonly string[] }> {
    const answer = await this.client.request('POST', `${pathOf(name)}/release`, { dataTo })
    return z.object({ dataTo: z.string(), warnings: z.array(z.string()) }).parse(answer)
  }

  /** Returns what Atelier stores about a user. */
  async export(name: string): Promise<unknown> {
    return this.client.request('GET', `${pathOf(name)}/export`)
  }

  /** Erases a user, and returns warnings about what remains. */
  async erase(name: string): Promise<readonly string[]> {
    const answer = await this.client.request('DELETE', pathOf(name))
    return z.object({ warnings: z.array(z.string()) }).parse(answer).warnings
  }

  async revokeToken(name: string, id: string): Promise<void> {
    await this.client.request('DELETE', `${pathOf(name)}/tokens/${encodeURIComponent(id)}`)
  }
}

function pathOf(name: string): string {
  return `/api/v1/users/${encodeURIComponent(name)}`
}

/** A role may have the right to lock without the right to view. */
function ignoreMissingRight(error: unknown): undefined {
  if (error instanceof CommandFailure && error.code === 'ADMINISTRATORS_ONLY') return undefined
  throw error
}
