import type { Readable } from 'node:stream'
import type { Context, Middleware } from 'koa'
import type { z } from 'zod'
import type { Scope } from '../auth/api-token.ts'
import type { Right } from '../config/tables/roles-table.ts'
import type { ErrorCode } from '../errors.ts'
import type { DeepReadonly } from './deep-readonly.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

/** Schemas by name, for path parameters, query parameters or headers (lower case). */
export type Fields = Readonly<Record<string, z.ZodType>>

/** A response of one status: its description, its headers with descriptions, and its JSON body. */
export interface ResponseShape {
  readonly description: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: z.ZodType
  /** Other media types than JSON that the response can have, with descriptions. */
  readonly texts?: Readonly<Record<string, string>>
}

/** A response that is not JSON: one of the media types of the operation, and its content. */
export interface TextResponse {
  readonly type: string
  readonly content: string | Readable
}

/** The request and the purpose of an operation. */
export interface RequestShape {
  /** Unique id, with the same verb as in the layers below. */
  readonly id: string
  readonly method: 'get' | 'post' | 'patch' | 'put' | 'delete'
  /** Path below /api/v1, with parameters in braces: `/sessions/{id}`. */
  readonly path: string
  readonly summary: string
  readonly description?: string
  readonly params?: Fields
  readonly query?: Fields
  readonly headers?: Fields
  readonly body?: z.ZodType
  /** Replaces the usual parser, for JSON that may be larger. */
  readonly readBody?: Middleware
  /** What the body is, if it has any size and is not JSON. The handler reads it. */
  readonly upload?: string
  /** The errors of this operation. The document adds the errors that every operation can return. */
  readonly errors?: readonly ErrorCode[]
  /**
   * `true` if only the node that holds the session `id` can respond; `job` if only the node with
   * the output of job `id` can.
   */
  readonly atHolder?: true | 'job'
  /** Middleware that runs before the body is read, and can forward the request to another node. */
  readonly forward?: Middleware
  /** True if only administrators can use the operation, and roles that have its `right`. */
  readonly administrators?: true
  /** True if a browser must send the request from Atelier's own pages, not from those of a session. */
  readonly ownPagesOnly?: true
  /** True if the token of a session may use it, although that token lacks the scope. */
  readonly fromSessions?: true
  /** True if users may use it who can only open publications. */
  readonly forReaders?: true
  /** True if the token of a job may use it, which otherwise only reads. */
  readonly fromJobs?: true
  /**
   * The right with which a role may do what administrators do here. A `user` in the path is checked before the handler
   * runs. The handler must limit everything else with the functions of `others.ts`.
   */
  readonly right?: Right
  /** True if a browser needs a user who has accepted the terms of use. Tokens keep working when the terms change. */
  readonly needsTerms?: true
  /** True if the audit log records this read of an administrator. It always records their changes. */
  readonly audited?: true
}

/** An operation that returns JSON or nothing, by status. */
export interface Operation extends RequestShape {
  readonly responses: Readonly<Record<number, ResponseShape>>
}

/**
 * An operation that returns server-sent events, by name. An event without a name is a `message`.
 */
export interface StreamOperation extends RequestShape {
  readonly events: Fields
}

/** An operation with its required scope; null if it is public. */
export type AddedOperation = (Operation | StreamOperation) & { readonly scope: Scope | null }

type Parsed<F> = F extends Fields ? { readonly [K in keyof F]: z.output<F[K]> } : unknown

/** The validated request that the handler of an operation gets. */
export interface RequestOf<O extends RequestShape> {
  readonly params: Parsed<O['params']>
  readonly query: Parsed<O['query']>
  readonly headers: Parsed<O['headers']>
  readonly body: O['body'] extends z.ZodType ? z.output<O['body']> : undefined
  /** For data outside the schemas, such as the client's address. */
  readonly ctx: Context<SignedIn>
}

/** The request of an authenticated user. */
export type SignedInRequestOf<O extends RequestShape> = RequestOf<O> & SignedIn

/**
 * The response of a handler: one of the operation's statuses, with the body that its schema
 * describes.
 */
export type OperationResponse<O extends Operation> =
  | {
      readonly [S in keyof O['responses'] & number]: {
        readonly status: S
        readonly headers?: Readonly<Record<string, string>>
      } & (O['responses'][S] extends { body: infer B extends z.ZodType }
        ? { readonly body: DeepReadonly<z.input<B>> }
        : { readonly body?: undefined })
    }[keyof O['responses'] & number]
  | TextAnswerOf<O>

type TextAnswerOf<O extends Operation> = {
  readonly [S in keyof O['responses'] & number]: O['responses'][S] extends { texts: object }
    ? {
        readonly status: S
        readonly headers?: Readonly<Record<string, string>>
        readonly text: TextResponse
      }
    : never
}[keyof O['responses'] & number]

/** Sends an event with its name, data and the id that a reconnecting client sends back. */
export type SendEvent<O extends StreamOperation> = <E extends keyof O['events'] & string>(
  event: E,
  data: DeepReadonly<z.input<O['events'][E]>>,
  id?: string,
) => void
