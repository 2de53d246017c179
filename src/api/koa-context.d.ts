import type { IncomingMessage, ServerResponse } from 'node:http'
import 'koa'

declare module 'koa' {
  interface DefaultContext {
    // Koa's own types also allow HTTP/2, which no server of Atelier speaks.
    req: IncomingMessage
    res: ServerResponse
    // The router adds these to a request whose path it knows.
    params?: Record<string, string>
    routerPath?: string | RegExp
    matched?: readonly { readonly methods: readonly string[] }[]
  }
}
