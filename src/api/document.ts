import { z } from 'zod'
import type { SignInCookie } from '../auth/credentials.ts'
import type { Api } from './api.ts'
import { apiDocument } from './api-document.ts'

export interface DocumentDeps {
  readonly version: string
  readonly cookie: Pick<SignInCookie, 'name'>
}

const documentResponse = z.looseObject({ openapi: z.string(), paths: z.looseObject({}) })

/** `GET /openapi.json`: the OpenAPI document of this API. */
export function documentRoutes(api: Api, { version, cookie }: DocumentDeps): void {
  let document: ReturnType<typeof apiDocument> | undefined
  api.addOpen(
    {
      id: 'getDocument',
      method: 'get',
      path: '/openapi.json',
      summary: 'This document',
      responses: { 200: { description: 'OpenAPI 3.1.', body: documentResponse } },
    },
    () => {
      document ??= apiDocument(api.operations, { version, cookieName: cookie.name })
      return { status: 200, headers: { 'Cache-Control': 'no-cache' }, body: document }
    },
  )
}
