import type { z } from 'zod'

/**
 * Lists every error code of the API, with its HTTP status and its default message. The API document explains each code with
 * that message, so it must fit all causes of the code. Code that knows the cause passes an exact message.
 */
export const ERRORS = {
  BAD_REQUEST: { status: 400, message: 'The server could not understand the request.' },
  NOT_SIGNED_IN: { status: 401, message: 'You are not signed in.' },
  LINK_REFUSED: {
    status: 403,
    message: 'A link cannot open this part of a session. Open it from inside the session.',
  },
  SIGN_IN_LINK_INVALID: {
    status: 401,
    message: 'This sign-in link has been used or has expired.',
  },
  TOKEN_INVALID: {
    status: 401,
    message: 'This API token is invalid, expired or revoked. Create a new one.',
  },
  SIGN_IN_OTHERWISE: {
    status: 409,
    message: 'This server uses another way to sign in. Open the sign-in page to see which.',
  },
  SIGN_IN_FAILED: { status: 401, message: 'The user name or password is wrong.' },
  SIGN_IN_TIMED_OUT: {
    status: 410,
    message: 'The sign-in took too long or was interrupted. Enter your password again.',
  },
  ACCOUNT_REFUSED: { status: 403, message: 'This account may not sign in here.' },
  PASSWORD_EXPIRED: {
    status: 403,
    message:
      'You must change your password first. Run passwd in a terminal on the server, or ask an administrator.',
  },
  ADMINISTRATORS_ONLY: { status: 403, message: 'Only administrators can do this.' },
  OWN_PAGES_ONLY: {
    status: 403,
    message:
      "In a browser, only Atelier's own pages can do this. If you are on one, reload it. Programs need an API token.",
  },
  LIMIT_REACHED: {
    status: 409,
    message: 'You have reached a limit set by your administrator.',
  },
  GPUS_IN_USE: { status: 409, message: 'Not enough GPUs are free at the moment.' },
  IDE_NOT_ALLOWED: { status: 403, message: 'You are not allowed to start this IDE.' },
  SSH_NOT_ALLOWED: { status: 403, message: 'Your administrator does not allow you to use SSH.' },
  TERMS_NOT_ACCEPTED: {
    status: 403,
    message: 'You must accept the terms of use first. Open the home page in your browser.',
  },
  SHARING_NOT_ALLOWED: {
    status: 403,
    message: 'Your administrator does not allow users to open web apps for others.',
  },
  FOREIGN_ORIGIN: { status: 403, message: 'This request comes from another website.' },
  HOP_REFUSED: {
    status: 403,
    message: 'This request claims to come from another node, but its seal is invalid.',
  },
  FORBIDDEN_SCOPE: { status: 403, message: 'Your API token does not allow this.' },
  NOT_FOUND: { status: 404, message: 'There is no page or resource at this address.' },
  SESSION_NOT_FOUND: { status: 404, message: 'This session does not exist or is not yours.' },
  JOB_NOT_FOUND: { status: 404, message: 'This job does not exist or is not yours.' },
  SCHEDULE_NOT_FOUND: { status: 404, message: 'This schedule does not exist or is not yours.' },
  SWEEP_NOT_FOUND: { status: 404, message: 'This sweep does not exist or is not yours.' },
  TOKEN_NOT_FOUND: { status: 404, message: 'This API token does not exist or is not yours.' },
  CREDENTIAL_REFUSED: { status: 403, message: 'You have no credential of this name.' },
  NOT_CONNECTED: { status: 409, message: 'You have not connected this service.' },
  CONNECTION_LAPSED: { status: 410, message: 'Your connection to this service has lapsed.' },
  SERVICE_FAILED: { status: 424, message: 'The other service has failed.' },
  USER_NOT_FOUND: { status: 404, message: 'Atelier knows no user with this name.' },
  USER_LOCKED: {
    status: 409,
    message: 'This user is locked. Unlock the user first, or release the name for another person.',
  },
  USER_HAS_ACCESS: { status: 409, message: 'This user still has access. Lock the user first.' },
  USER_HAS_WORK: {
    status: 409,
    message:
      'This user has sessions or jobs that have not ended. Lock the user and stop them first.',
  },
  NODE_NOT_FOUND: { status: 404, message: 'There is no node with this name.' },
  NOTICE_NOT_FOUND: { status: 404, message: 'This notice does not exist.' },
  FOLDER_NOT_FOUND: {
    status: 404,
    message: 'This folder does not exist, is not a folder, or cannot be read.',
  },
  FOLDER_CLOSED: { status: 403, message: 'You are not allowed to open this folder.' },
  FILE_NOT_FOUND: { status: 404, message: 'This file does not exist.' },
  FILE_CLOSED: {
    status: 403,
    message:
      'You lack the permission for this file, a program is using it, or its file system refuses the operation.',
  },
  FILE_EXISTS: { status: 409, message: 'A file or folder with this name already exists.' },
  UPLOAD_OFFSET: {
    status: 409,
    message: 'The upload must continue elsewhere. Ask for its state and continue there.',
  },
  BIN_MISSING: { status: 409, message: 'The file system of this file has no bin.' },
  PORT_NOT_SERVED: { status: 404, message: 'No program of this session listens on this port.' },
  APP_ADDRESS_MISSING: {
    status: 409,
    message:
      'This server has no domain for web apps, so only their owner can open them. An administrator can set routing.app_domain.',
  },
  METHOD_NOT_ALLOWED: { status: 405, message: 'This address does not support this method.' },
  REQUEST_TIMEOUT: { status: 408, message: 'The request took too long to arrive.' },
  VERSION_CONFLICT: {
    status: 409,
    message: 'Another change was faster. Read the current state and repeat your change.',
  },
  TEAM_NOT_FOUND: { status: 404, message: 'This team does not exist, or you are not a member.' },
  PUBLICATION_NOT_FOUND: {
    status: 404,
    message:
      'This publication does not exist, or is not open for you. Ask the person who gave you its link.',
  },
  PUBLICATION_CLOSED: { status: 403, message: 'This publication is closed.' },
  PUBLICATION_EXISTS: { status: 409, message: 'You have a publication with this name already.' },
  PUBLISHING_NOT_ALLOWED: {
    status: 403,
    message: 'Your administrator does not allow you to publish.',
  },
  APP_ASLEEP: {
    status: 503,
    message: 'This app does not run at the moment. Reload its page to start it.',
  },
  ONLY_READING: { status: 403, message: 'You can only open publications on this server.' },
  TEAM_REFUSED: { status: 403, message: 'Your role in this team does not allow this.' },
  TEAM_EXISTS: { status: 409, message: 'A team folder has this name already. Choose another.' },
  TEAM_FOLDER: { status: 409, message: 'The file system does not allow this for the team folder.' },
  JOB_STATE: { status: 409, message: 'The current state of the job does not allow this.' },
  IDE_MISSING: { status: 409, message: 'This IDE is not installed on the server.' },
  IDE_INSTALLING: { status: 409, message: 'This IDE is still being installed. Try again shortly.' },
  VERSION_UNUSABLE: {
    status: 409,
    message: 'This version of Python or R cannot be used here. Choose another.',
  },
  IMAGE_NOT_FOUND: { status: 404, message: 'There is no image with this name.' },
  IMAGE_EXISTS: { status: 409, message: 'An image has this name already. Update it instead.' },
  IMAGE_UNUSABLE: { status: 409, message: 'The server cannot get or run this image.' },
  PROFILE_UNKNOWN: { status: 409, message: 'There is no resource profile with this name.' },
  CLUSTER_UNKNOWN: { status: 409, message: 'There is no Launcher cluster with this name.' },
  COMMAND_UNKNOWN: { status: 409, message: 'There is no job command with this name.' },
  CANNOT_RETIRE: { status: 409, message: 'This node cannot retire now.' },
  NODE_ONLINE: {
    status: 409,
    message: 'This node is online. Drain it and stop it before you remove it.',
  },
  SESSION_NOT_MOVABLE: {
    status: 409,
    message:
      'A session can move only before a maintenance of its server, and only if another server accepts it.',
  },
  SESSION_NOT_LOST: {
    status: 409,
    message: 'This session has not ended. Stop it before you start it again.',
  },
  SESSION_AMBIGUOUS: { status: 409, message: 'Several of your sessions have this name.' },
  SSH_UNAVAILABLE: {
    status: 409,
    message:
      'This session does not answer to SSH. It may be older than an upgrade of Atelier. Stop it, and connect again.',
  },
  TOO_MANY_TOKENS: {
    status: 409,
    message: 'You have 100 API tokens, which is the maximum. Revoke one first.',
  },
  OUTPUT_REMOVED: {
    status: 410,
    message: 'The output of this job has expired and was deleted.',
  },
  SESSION_ENDED: {
    status: 410,
    message: 'This session has ended. Start it again to continue.',
  },
  SSH_CONNECTION_ENDED: { status: 410, message: 'The session has closed this SSH connection.' },
  STATE_CHANGED: {
    status: 409,
    message: 'This has changed since you saw it, so nothing was done. Check it and try again.',
  },
  SESSION_NOT_ENDED: {
    status: 409,
    message: 'This session has not ended. Stop it before you remove it.',
  },
  PRECONDITION_FAILED: {
    status: 412,
    message: 'The session has changed: its version does not match If-Match. Read it again.',
  },
  REQUEST_TOO_LARGE: { status: 413, message: 'The request is too large.' },
  MISDIRECTED: {
    status: 421,
    message: 'This server does not serve browsers. Use the address of the cluster.',
  },
  SESSION_MOVED: {
    status: 421,
    message: 'This session or job now runs on another server. Try again.',
  },
  IDEMPOTENCY_KEY_REUSED: {
    status: 422,
    message:
      'This Idempotency-Key was already used with another body. Send a new key with each new request.',
  },
  UPGRADE_LOST: {
    status: 426,
    message:
      "A load balancer removed the Upgrade header of this WebSocket request. The server's log says how to fix this.",
  },
  TOO_MANY_REQUESTS: { status: 429, message: 'Too many requests. Wait a moment and try again.' },
  HEADERS_TOO_LARGE: {
    status: 431,
    message: 'The request headers are too large. The limit is 64 KiB for all of them together.',
  },
  CLIENT_GONE: { status: 499, message: 'The client closed the request.' },
  INTERNAL: {
    status: 500,
    message: "Something went wrong on the server. The server's log has the details.",
  },
  IDE_UNREACHABLE: { status: 502, message: 'The session does not answer.' },
  APP_UNREACHABLE: { status: 502, message: 'The web app of the session does not answer.' },
  SESSION_NOT_READY: { status: 503, message: 'The session is still starting.' },
  SESSION_SUSPENDED: {
    status: 503,
    message:
      'The cluster has suspended this session. It keeps its work, and continues when the cluster resumes it.',
  },
  NODE_UNREACHABLE: {
    status: 503,
    message:
      'The server that runs this session or job does not answer. It may be restarting or unreachable. The session or job itself may still be running.',
  },
  NODE_STOPPING: {
    status: 503,
    message: 'This server is restarting. Your session keeps running. Try again shortly.',
  },
  TOO_MANY_CONNECTIONS: {
    status: 503,
    message: 'Too many connections are open. Close some, or try again shortly.',
  },
  NO_NODE: {
    status: 503,
    message:
      'No server accepts new sessions or jobs at the moment. Running ones continue. Try again shortly.',
  },
  SESSION_LOST: {
    status: 503,
    message:
      'The server of this session is lost. The session returns when its server does, or you can restart it on another server from your sessions page.',
  },
  DATABASE_UNAVAILABLE: {
    status: 503,
    message: 'The database is unavailable. Open sessions keep working. Try again shortly.',
  },
  SIGN_IN_UNAVAILABLE: {
    status: 503,
    message:
      "This server cannot check passwords at the moment. The server's log says why. Please tell an administrator.",
  },
  NAME_SERVICE_UNAVAILABLE: {
    status: 503,
    message: 'The server cannot look up accounts at the moment. Try again shortly.',
  },
  LAUNCHER_UNAVAILABLE: {
    status: 503,
    message: 'The Launcher is unavailable. Open sessions keep working. Try again shortly.',
  },
  IDE_TIMEOUT: { status: 504, message: 'The session took too long to answer.' },
  DISK_FULL: { status: 507, message: "The server's disk is full. Free some space and try again." },
} as const satisfies Record<string, { status: number; message: string }>

export type ErrorCode = keyof typeof ERRORS

/** An error from `ERRORS`. Koa reads `status` and `expose`, Fastify `statusCode`. Clients may see `message`. */
export class AtelierError extends Error {
  readonly code: ErrorCode
  readonly status: number
  readonly statusCode: number
  readonly expose = true

  /** Without `message`, the error has the message in `ERRORS`. Only the log contains `cause`. */
  constructor(code: ErrorCode, message?: string, options?: { cause?: unknown }) {
    super(message ?? ERRORS[code].message, options)
    this.name = 'AtelierError'
    this.code = code
    this.status = ERRORS[code].status
    this.statusCode = this.status
  }

  /** Returns the JSON body of the API's response. */
  toJSON(): { error: { code: ErrorCode; message: string; pending?: true } } {
    return { error: { code: this.code, message: this.message } }
  }
}

/** Returns an `AtelierError` as it is, and wraps any other error as the cause of an INTERNAL error. */
export function asAtelierError(error: unknown): AtelierError {
  if (error instanceof AtelierError) return error
  return new AtelierError('INTERNAL', undefined, { cause: error })
}

/** Returns the `code` of a system error such as ENOENT or ECONNREFUSED, if it has one. */
export function systemCode(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined
}

/** Returns a handler for a promise's `catch` that ignores errors with these codes, and throws all others. */
export function ignoring(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes(systemCode(error) ?? '')) throw error
  }
}

/** What is wrong with one field of a request. */
export interface InputProblem {
  readonly path: readonly PropertyKey[]
  readonly message: string
}

export const MAX_LISTED_PROBLEMS = 10
/** A problem may quote keys of the request, which have any length and number. */
const MAX_PROBLEM_LENGTH = 2000

/** Validates any input of a request. Throws BAD_REQUEST with the invalid fields and what is expected. */
export function parseInput<T>(schema: z.ZodType<T>, input: unknown): T {
  const result = schema.safeParse(input)
  if (result.success) return result.data
  throw badInput(result.error.issues)
}

/** Returns a BAD_REQUEST that lists the first problems. */
export function badInput(problems: readonly InputProblem[]): AtelierError {
  const listed = problems
    .slice(0, MAX_LISTED_PROBLEMS)
    .map(({ path, message }) => (path.length > 0 ? `${path.join('.')}: ${message}` : message))
    .map((text) =>
      text.length > MAX_PROBLEM_LENGTH ? `${text.slice(0, MAX_PROBLEM_LENGTH)}…` : text,
    )
  const more = problems.length > listed.length ? ' The request has more problems.' : ''
  return new AtelierError('BAD_REQUEST', `${listed.join('; ')}.${more}`)
}

/** Returns the message of anything that was thrown. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
