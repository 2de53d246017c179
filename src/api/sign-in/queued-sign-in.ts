import type { Context } from 'koa'
import { z } from 'zod'
import type { Api } from '../api.ts'
import { atFirstNode, FIRST_NODE, type FirstNodeDeps } from './at-first-node.ts'
import { INTERRUPTED, type SignInQueue } from './sign-in-queue.ts'
import { signInWait } from './sign-in-wait.ts'
import { SIGNED_IN, type SignInDeps } from './sign-in-ways.ts'

export interface QueueDeps extends SignInDeps {
  readonly queue: SignInQueue
  /** The name of this node. */
  readonly node: string
}

/** What the operations have in common whose sign-in may wait in the queue. */
export const MAY_QUEUE = {
  query: {
    queue: z
      .enum(['true', 'false'])
      .optional()
      .describe(
        'true if the client can continue a first sign-in after the status 202. Otherwise the request stays open until its turn.',
      ),
  },
  responses: {
    ...SIGNED_IN,
    202: { description: 'Not signed in yet: the account is being set up.', body: signInWait },
  },
} as const

const ticketBody = z
  .strictObject({ ticket: z.string().min(1).max(256).describe('From the last response.') })
  .meta({ id: 'SignInTicket' })

/** `POST /sign-in/queue`: continues a first sign-in that waits. */
export function queueRoutes(api: Api, deps: QueueDeps & FirstNodeDeps): void {
  api.addOpen(
    {
      id: 'awaitSignIn',
      method: 'post',
      path: '/sign-in/queue',
      summary: 'Continue a first sign-in that waits for its turn',
      description: 'Responds within about 5 seconds. After the status 202, repeat it at once.',
      query: FIRST_NODE,
      body: ticketBody,
      forward: atFirstNode(deps, INTERRUPTED),
      errors: [
        'SIGN_IN_TIMED_OUT',
        'ACCOUNT_REFUSED',
        'TOO_MANY_REQUESTS',
        'NODE_UNREACHABLE',
        'DATABASE_UNAVAILABLE',
        'NAME_SERVICE_UNAVAILABLE',
      ],
      responses: MAY_QUEUE.responses,
    },
    ({ body, ctx }) => respond(ctx, deps, body.ticket),
  )
}

/** Signs in the user that a proxy or provider has named. Only a first sign-in waits, because it may create an account. */
export async function signInInTurn(
  ctx: Context,
  deps: QueueDeps,
  name: string,
  signIn: () => Promise<string>,
) {
  if (deps.arrivals.hasSignedInBefore(name)) return signedIn(ctx, await signIn())
  const ticket = deps.queue.enter(name, signIn)
  if (ctx.query['queue'] === 'true') return respond(ctx, deps, ticket)
  return signedIn(ctx, await deps.queue.redeem(ticket))
}

async function respond(ctx: Context, { queue, node }: QueueDeps, ticket: string) {
  const ahead = await queue.position(ticket)
  if (ahead === undefined) return signedIn(ctx, await queue.redeem(ticket))
  ctx.set('Cache-Control', 'no-store')
  return { status: 202, body: { node, ticket, ahead } } as const
}

function signedIn(ctx: Context, cookie: string) {
  ctx.append('Set-Cookie', cookie)
  return { status: 204 } as const
}
