import { bodyParser } from '@koa/bodyparser'
import { Router } from '@koa/router'
import Koa, { type Context, type Next } from 'koa'
import { z } from 'zod'
import { asAtelierError, AtelierError, parseInput } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { AccountProgram } from './accounts/account-program.ts'
import { accountRoutes } from './accounts/account-routes.ts'
import type { ServerAccounts } from './accounts/assignment.ts'
import type { ServerImages } from './images/image-protocol.ts'
import { imageRoutes } from './images/image-routes.ts'
import { milliseconds } from './job.ts'
import { jobRoutes, type RouteDeps, sendLines, userOf } from './job-routes.ts'
import { loadBalancerNode, time } from './job-schemas.ts'
import type { NewUser, PasswordSignIn, PromptAnswer } from './launcher.ts'
import { fromPluginError, PluginError } from './plugin-error.ts'
import { OUTPUT_TYPES } from './protocol.ts'
import type { SignIn } from './sign-in.ts'
import { runTeamOrder, type TeamFolderDeps, teamOrder } from './team-folders.ts'
import { type QuotaOrder, quotaOrder, type QuotaProblems } from './user-quotas.ts'

/** The query for a Launcher cluster: its name, `*` for all, or nothing for the default one. */
const clusterQuery = z.object({ cluster: z.string().optional() })

const outputQuery = z.object({
  type: z.enum(OUTPUT_TYPES).default('both'),
  joins: z.stringbool().default(false),
})

// Normalized, because a plugin in Go exits if a time is invalid.
const knownNode = loadBalancerNode.extend({
  lastSeen: time.transform((moment) => new Date(milliseconds(moment)).toISOString()),
})

/** The body with the Launchers behind one load balancer. */
const nodesBody = z.object({ nodes: z.array(knownNode).max(10_000) })

const passwordSignIn = z.object({
  user: z.string().min(1).max(256),
  password: z.string().min(1).max(4096),
  remoteHost: z.string().max(256),
  converses: z.boolean().optional(),
  wantsTicket: z.boolean().optional(),
}) satisfies z.ZodType<PasswordSignIn>

const promptResponse = z.object({
  conversation: z.string().max(256),
  user: z.string().max(256),
  answer: z.string().max(4096).optional(),
}) satisfies z.ZodType<PromptAnswer>

const newUser = z.object({
  user: z.string().max(256),
  method: z.string().max(64),
  groups: z.array(z.string()),
  claims: z.record(z.string(), z.unknown()),
}) satisfies z.ZodType<NewUser>

const accountNames = z.object({ users: z.array(z.string().max(256)).min(1).max(10_000) })

interface LauncherApiDeps extends Omit<RouteDeps, 'router'>, SignInRouteDeps {
  readonly accounts?: ServerAccounts | undefined
  readonly images?: ServerImages | undefined
  readonly teams?: TeamFolderDeps | undefined
  readonly setQuotas?: ((order: QuotaOrder) => Promise<QuotaProblems>) | undefined
}

/** The Launcher's HTTP API. Requests about jobs name the user in a header. */
export function launcherApi({
  signIn,
  accountProgram,
  findDisabled,
  accounts,
  images,
  teams,
  setQuotas,
  ...more
}: LauncherApiDeps): Koa {
  const router = new Router()
  const parts = { router, ...more }
  signInRoutes(router, { signIn, accountProgram, findDisabled })
  accountRoutes(router, accounts)
  imageRoutes(router, images, more.log)
  clusterRoutes(parts)
  jobStreamRoutes(parts)
  jobRoutes(parts)
  router.post('/team-folders', (ctx) => {
    sendLines(ctx, runTeamOrder(teams, parseInput(teamOrder, ctx.request.body)), more.log)
  })
  router.put('/quotas', async (ctx) => {
    if (setQuotas === undefined) throw new AtelierError('NOT_FOUND')
    ctx.body = await setQuotas(parseInput(quotaOrder, ctx.request.body))
  })

  const app = new Koa()
  // Atelier logs errors where it handles them, and Koa would print them again.
  app.silent = true
  app.use((ctx, next) => answerErrors(ctx, next, more.log))
  app.use(bodyParser({ enableTypes: ['json'], jsonLimit: '4mb', onError: refuseBody }))
  app.use(router.routes())
  app.use(() => {
    throw new AtelierError('NOT_FOUND')
  })
  return app
}

/** Replaces the parser's errors, because they contain parts of the body, which may include a password. */
function refuseBody(error: Error): never {
  const isTooLarge = 'status' in error && error.status === 413
  throw new AtelierError(isTooLarge ? 'REQUEST_TOO_LARGE' : 'BAD_REQUEST')
}

async function answerErrors(ctx: Context, next: Next, log: Log): Promise<void> {
  try {
    await next()
  } catch (thrown) {
    const error = asAtelierError(thrown instanceof PluginError ? fromPluginError(thrown) : thrown)
    if (error.code === 'INTERNAL') {
      log.error({ err: error.cause ?? error, path: ctx.path }, 'A request to the Launcher failed')
    }
    ctx.status = error.status
    ctx.body = error.toJSON()
  }
}

/** Routes for the Launcher and its clusters: status, metrics, features, load balancer nodes and reload. */
function clusterRoutes({ router, jobs }: RouteDeps): void {
  router.get('/status', (ctx) => {
    ctx.body = jobs.status()
  })
  router.get('/metrics', (ctx) => {
    ctx.body = jobs.metrics()
  })
  router.get('/private-ports', async (ctx) => {
    ctx.body = { problem: await jobs.privatePorts?.problem() }
  })
  router.get('/cluster-info', async (ctx) => {
    const { cluster } = parseInput(clusterQuery, ctx.query)
    ctx.body = await jobs.clusterInfo(userOf(ctx), cluster)
  })
  router.get('/nodes', (ctx) => {
    ctx.body = { nodes: jobs.nodes }
  })
  router.put('/nodes', (ctx) => {
    jobs.setNodes(parseInput(nodesBody, ctx.request.body).nodes)
    ctx.status = 204
  })
  router.post('/config/reload', async (ctx) => {
    ctx.body = { clusters: await jobs.reload() }
  })
}

/**
 * Routes that stream information about jobs as lines of JSON. They must come before `/jobs/:id`, because `events` is
 * not a job.
 */
function jobStreamRoutes({ router, jobs, log }: RouteDeps): void {
  router.get('/jobs/events', async (ctx) => {
    const { cluster } = parseInput(clusterQuery, ctx.query)
    sendLines(ctx, await jobs.watch(userOf(ctx), cluster), log)
  })
  router.get('/usage', async (ctx) => {
    const { cluster } = parseInput(clusterQuery, ctx.query)
    sendLines(ctx, await jobs.usage(userOf(ctx), cluster), log)
  })
  router.get('/jobs/:id/events', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    sendLines(ctx, await verbs.follow(userOf(ctx), id), log)
  })
  router.get('/jobs/:id/usage', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    sendLines(ctx, await verbs.usageOf(userOf(ctx), id), log)
  })
  router.get('/jobs/:id/output', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    const wanted = parseInput(outputQuery, ctx.query)
    sendLines(ctx, await verbs.output(userOf(ctx), id, wanted), log)
  })
}

interface SignInRouteDeps {
  /** Undefined if users do not sign in with a password. */
  readonly signIn: Pick<SignIn, 'authenticate' | 'answerPrompt'> | undefined
  readonly accountProgram?: Pick<AccountProgram, 'create'> | undefined
  readonly findDisabled?: ((users: readonly string[]) => Promise<string[]>) | undefined
}

/** Signs an account in with its password, creates the accounts of new users, and finds disabled ones. */
function signInRoutes(
  router: Router,
  { signIn, accountProgram, findDisabled }: SignInRouteDeps,
): void {
  router.post('/accounts/disabled', async (ctx) => {
    const { users } = parseInput(accountNames, ctx.request.body)
    ctx.body = (await findDisabled?.(users)) ?? []
  })
  router.post('/accounts', async (ctx) => {
    if (accountProgram === undefined) throw new AtelierError('NOT_FOUND')
    await accountProgram.create(parseInput(newUser, ctx.request.body))
    ctx.status = 204
  })
  router.post('/authenticate', async (ctx) => {
    if (signIn === undefined) throw new AtelierError('SIGN_IN_UNAVAILABLE')
    ctx.body = await signIn.authenticate(parseInput(passwordSignIn, ctx.request.body))
  })
  router.post('/authenticate/answer', async (ctx) => {
    if (signIn === undefined) throw new AtelierError('SIGN_IN_UNAVAILABLE')
    ctx.body = await signIn.answerPrompt(parseInput(promptResponse, ctx.request.body))
  })
}
