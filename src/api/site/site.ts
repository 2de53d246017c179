import { z } from 'zod'
import type { Terms } from '../../auth/terms.ts'
import type { Config } from '../../config.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { PICTURE_RESPONSE, pictureAt } from './picture.ts'
import { siteResponse, termsResponse } from './site-json.ts'

export interface SiteDeps extends AuditedDeps {
  readonly live: { readonly config: Pick<Config, 'site'> }
  readonly terms: Terms
}

const getSite = {
  id: 'getSite',
  method: 'get',
  path: '/site',
  summary: 'Get the name and look of this site',
  responses: { 200: { description: 'The site.', body: siteResponse } },
} as const

const getLogo = {
  id: 'getSiteLogo',
  method: 'get',
  path: '/site/logo',
  summary: 'Get the logo of this site',
  errors: ['NOT_FOUND'],
  responses: { 200: PICTURE_RESPONSE },
} as const

const getTerms = {
  id: 'getTerms',
  method: 'get',
  path: '/site/terms',
  summary: 'Get the terms of use, and whether you have accepted them',
  forReaders: true,
  responses: { 200: { description: 'The terms.', body: termsResponse } },
} as const

const acceptTerms = {
  id: 'acceptTerms',
  method: 'post',
  path: '/site/terms/accept',
  summary: 'Accept the terms of use',
  forReaders: true,
  description: 'Needs a signed-in browser, because a program cannot accept them for you.',
  body: z.strictObject({ version: z.string().describe('The version that you have read.') }),
  errors: ['VERSION_CONFLICT', 'TERMS_NOT_ACCEPTED'],
  responses: { 204: { description: 'You have accepted this version.' } },
} as const

/** Routes for the site's name, logo and terms of use. */
export function siteRoutes(api: Api, deps: SiteDeps): void {
  const { live, terms } = deps
  api.addOpen(getSite, () => {
    const { config } = live
    const { name, logo_file, colour, help_url, sign_in_text, terms: text } = config.site
    const body = {
      name,
      logoUrl: logo_file === undefined ? null : '/api/v1/site/logo',
      colour: colour ?? null,
      helpUrl: help_url ?? null,
      signInText: sign_in_text ?? null,
      hasTerms: text !== undefined,
    }
    return { status: 200, headers: { 'Cache-Control': 'no-cache' }, body }
  })

  api.addOpen(getLogo, () => pictureAt(live.config.site.logo_file))

  api.add('read', getTerms, async ({ user }) => ({
    status: 200,
    body: { terms: await terms.of(user) },
  }))

  api.add('read', acceptTerms, async ({ user, origin, body: { version }, ctx }) => {
    if (await terms.accept(user, version, origin)) {
      recordRequest(deps, ctx, { action: 'user.terms-accepted', user, details: { version } })
    }
    return { status: 204 }
  })
}
