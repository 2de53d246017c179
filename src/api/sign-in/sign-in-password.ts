import type { Context, Middleware } from 'koa'
import { z } from 'zod'
import type { Tickets } from '../../credentials/kerberos/tickets.ts'
import { AtelierError } from '../../errors.ts'
import type { Launcher, SignInStep } from '../../launcher/service/launcher.ts'
import type { Api } from '../api.ts'
import type { FailureLimit } from '../rate-limit.ts'
import { atFirstNode, FIRST_NODE, type FirstNodeDeps } from './at-first-node.ts'
import { signInPrompt } from './sign-in-prompt.ts'
import { describeArrival, SIGNED_IN, type SignInDeps } from './sign-in-ways.ts'

export interface PasswordDeps extends SignInDeps, FirstNodeDeps {
  readonly launcher: Pick<Launcher, 'authenticate' | 'answerPrompt'>
  readonly tickets: Pick<Tickets, 'isEnabled' | 'keep'>
  /** Failed attempts by client address, and by account. */
  readonly failures: FailureLimit
  readonly accountFailures: FailureLimit
}

const userName = z.string().trim().min(1).max(256)

// Error messages must not quote values: users sometimes type their password into the name field.
const passwordBody = z
  .strictObject({ user: userName, password: z.string().min(1).max(4096) })
  .meta({ id: 'PasswordSignIn' })

const answerBody = z
  .strictObject({
    user: userName.describe('The name with which the sign-in began.'),
    conversation: z.string().min(1).max(256).describe('From the last response.'),
    answer: z.string().max(4096).optional().describe('Omitted if the last response had no prompt.'),
  })
  .meta({ id: 'PromptAnswer' })

const STEP_ERRORS = [
  'SIGN_IN_FAILED',
  'ACCOUNT_REFUSED',
  'PASSWORD_EXPIRED',
  'SIGN_IN_OTHERWISE',
  'TOO_MANY_REQUESTS',
  'LAUNCHER_UNAVAILABLE',
  'SIGN_IN_UNAVAILABLE',
  'NAME_SERVICE_UNAVAILABLE',
] as const

const STEP_ANSWERS = {
  ...SIGNED_IN,
  202: { description: 'Not signed in yet: PAM needs more than the password.', body: signInPrompt },
} as const

/** Routes that sign in with the name and password of a system account, and with answers to PAM's further prompts. */
export function passwordRoutes(api: Api, deps: PasswordDeps): void {
  const { launcher, clientOf } = deps

  api.addOpen(
    {
      id: 'signInByPassword',
      method: 'post',
      path: '/sign-in/password',
      summary: 'Sign in with user name and password',
      query: {
        prompts: z
          .enum(['true', 'false'])
          .optional()
          .describe(
            'true if the client can answer further prompts, such as for a one-time code. Otherwise such a prompt gives SIGN_IN_UNAVAILABLE.',
          ),
      },
      body: passwordBody,
      errors: STEP_ERRORS,
      responses: STEP_ANSWERS,
    },
    ({ body, query, ctx }) => {
      const remoteHost = clientOf(ctx.req).address
      const request = deps.tickets.isEnabled && { wantsTicket: true }
      const ask = { ...body, remoteHost, converses: query.prompts === 'true', ...request }
      return respond(ctx, deps, body.user, () => launcher.authenticate(ask))
    },
  )

  api.addOpen(
    {
      id: 'answerSignInPrompt',
      method: 'post',
      path: '/sign-in/password/answer',
      summary: 'Continue a password sign-in, for example with a one-time code',
      query: FIRST_NODE,
      body: answerBody,
      forward: toWaitingPam(deps),
      errors: [...STEP_ERRORS, 'SIGN_IN_TIMED_OUT', 'NODE_UNREACHABLE'],
      responses: STEP_ANSWERS,
    },
    ({ body, ctx }) => respond(ctx, deps, body.user, () => launcher.answerPrompt(body)),
  )
}

/** Runs a step of the sign-in of `name`, and returns the cookie or PAM's next prompt. */
async function respond(
  ctx: Context,
  deps: PasswordDeps,
  name: string,
  run: () => Promise<SignInStep>,
) {
  const { arrivals, clientOf, node, log } = deps
  requirePam(deps)
  const arrival = describeArrival(ctx.req, 'pam', deps)
  const step = await counted(ctx, deps, name, run).catch((error: unknown) => {
    arrivals.refused(error, arrival, name)
    throw error
  })
  if ('conversation' in step) {
    if (step.wasWrong)
      arrivals.refused(new AtelierError('SIGN_IN_FAILED', 'The code is wrong.'), arrival, name)
    const { conversation, messages, prompt } = step
    ctx.set('Cache-Control', 'no-store')
    return { status: 202, body: { node, conversation, messages, prompt } } as const
  }
  const { user, ticket } = step
  const cookie = await arrivals.asAccount(user, arrival)
  if (ticket !== undefined) await deps.tickets.keep(user, Buffer.from(ticket, 'base64'))
  log.info({ user, address: clientOf(ctx.req).address }, 'signed in with a password')
  return { status: 204, headers: { 'Set-Cookie': cookie } } as const
}

/** Runs a step, and counts a wrong password or answer against the client's address and the account. */
async function counted(
  ctx: Context,
  { failures, accountFailures }: PasswordDeps,
  name: string,
  run: () => Promise<SignInStep>,
): Promise<SignInStep> {
  let result: SignInStep | AtelierError = new AtelierError('SIGN_IN_FAILED')
  const passed = async () => {
    result = await run().catch((error: unknown) => {
      if (error instanceof AtelierError && error.code === 'SIGN_IN_FAILED') return error
      throw error
    })
    const isWrong = result instanceof AtelierError || ('wasWrong' in result && result.wasWrong)
    return isWrong ? undefined : true
  }
  await failures.guard(ctx, () => accountFailures.guardKey(ctx, name.toLowerCase(), passed))
  if (result instanceof AtelierError) throw result
  return result
}

/** Forwards an answer to the node at which the sign-in began, because PAM waits in the Launcher of that node. */
function toWaitingPam(deps: PasswordDeps): Middleware {
  const forward = atFirstNode(deps)
  return (ctx, next) => {
    requirePam(deps)
    return forward(ctx, next)
  }
}

function requirePam({ ways }: PasswordDeps): void {
  if (ways().method !== 'pam') throw new AtelierError('SIGN_IN_OTHERWISE')
}
