import { bodyParser } from '@koa/bodyparser'
import type { Context } from 'koa'
import { z } from 'zod'
import { METADATA_PATH } from '../../auth/saml/own-side.ts'
import { EXPIRED, MAX_RESPONSE_BYTES } from '../../auth/saml/response.ts'
import type { SamlSignIn } from '../../auth/saml/saml-sign-in.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { unreadableBody } from '../middleware.ts'
import type { FailureLimit } from '../rate-limit.ts'
import type { QueueDeps } from './queued-sign-in.ts'
import {
  addressOf,
  BEGINNING,
  countingFailure,
  FINISHING,
  loggingFailure,
  signInFromProvider,
} from './sign-in-openid.ts'

export interface SamlDeps extends QueueDeps {
  readonly saml: SamlSignIn
  readonly signIns: Pick<SignIns, 'reader'>
}

const METADATA_TYPE = 'application/samlmetadata+xml'

const getMetadata = {
  id: 'getSamlMetadata',
  method: 'get',
  path: METADATA_PATH,
  summary: 'Get the SAML metadata of this server',
  description: 'Administrators register Atelier with it at the identity provider.',
  errors: ['SIGN_IN_OTHERWISE', 'SIGN_IN_UNAVAILABLE'],
  responses: {
    200: { description: 'The metadata.', texts: { [METADATA_TYPE]: 'An EntityDescriptor.' } },
  },
} as const

const begin = {
  id: 'beginSamlSignIn',
  method: 'post',
  path: '/sign-in/saml/begin',
  summary: 'Begin to sign in at the SAML identity provider',
  ...BEGINNING,
} as const

const finish = {
  id: 'signInBySaml',
  method: 'post',
  path: '/sign-in/saml',
  summary: 'Sign in with the response of the SAML identity provider',
  upload:
    'JSON with the two fields that the provider has posted to /sign-in: state is RelayState, and response is SAMLResponse, of up to 512 KiB.',
  ...FINISHING,
  errors: ['BAD_REQUEST', 'REQUEST_TOO_LARGE', ...FINISHING.errors],
} as const

// A response with hundreds of groups is larger than the bodies of other operations may be.
const readJson = bodyParser({
  enableTypes: ['json'],
  jsonLimit: `${MAX_RESPONSE_BYTES + 1024}b`,
  onError: unreadableBody,
})
const finishBody = z.strictObject({ state: z.string(), response: z.string() })

export function samlRoutes(api: Api, deps: SamlDeps & { readonly failures: FailureLimit }): void {
  const { saml, signIns, ways, isSecure, log } = deps

  const browserOf = ({ req }: Context) => {
    if (ways().method !== 'saml') throw new AtelierError('SIGN_IN_OTHERWISE')
    return { headers: req.headers, secure: isSecure(req) }
  }
  const logged = loggingFailure(log)

  api.addOpen(getMetadata, async ({ ctx }) => {
    browserOf(ctx)
    const content = await saml.metadata().catch(logged)
    return { status: 200, text: { type: METADATA_TYPE, content } }
  })

  api.addOpen(begin, async ({ body: { next, mayChange }, ctx }) => {
    const browser = browserOf(ctx)
    const wanted = { address: addressOf(ctx, browser.secure), next, mayChange }
    const { url, cookies } = await saml.begin(browser, wanted).catch(logged)
    for (const cookie of cookies) ctx.append('Set-Cookie', cookie)
    return { status: 200, body: { url } }
  })

  api.addOpen(finish, async ({ ctx }) => {
    const browser = browserOf(ctx)
    await readJson(ctx, async () => undefined)
    const { data: body } = finishBody.safeParse(ctx.request.body)
    if (body === undefined) {
      throw new AtelierError('BAD_REQUEST', 'Send JSON with the texts state and response.')
    }
    const attempt = await saml.findAttempt(browser, body.state)
    if (attempt === undefined) {
      // With the back button, users return to a response that this browser has already used.
      if ((await signIns.reader(ctx.req)) !== undefined) return { status: 204 }
      throw new AtelierError('SIGN_IN_FAILED', EXPIRED)
    }
    ctx.append('Set-Cookie', saml.clear(attempt, browser.secure))
    const prove = () => saml.finish(attempt, body.response)
    const proof = await countingFailure(ctx, 'saml', deps, prove).catch(logged)
    return signInFromProvider(ctx, 'saml', deps, proof)
  })
}
