import type { IncomingMessage } from 'node:http'
import type { Middleware } from 'koa'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { ApiForwarder } from '../middleware.ts'

export interface FirstNodeDeps {
  /** The name of this node. */
  readonly node: string
  readonly apiForwarder: Pick<ApiForwarder, 'toNode'>
  readonly isFromPeer: (request: IncomingMessage) => boolean
}

/** The query of a request that continues a sign-in. */
export const FIRST_NODE = { node: z.string().min(1).max(256).describe('From the last response.') }

/** Forwards a request to the node at which its sign-in began. `message` is for the user if that node is gone. */
export function atFirstNode(deps: FirstNodeDeps, message?: string): Middleware {
  const { node: own, apiForwarder, isFromPeer } = deps
  return async (ctx, next) => {
    const { node } = ctx.query
    if (typeof node !== 'string' || node === own || isFromPeer(ctx.req)) return next()
    try {
      apiForwarder.toNode(ctx.req, ctx.res, () => node)
    } catch (error) {
      throw new AtelierError('SIGN_IN_TIMED_OUT', message, { cause: error })
    }
    ctx.respond = false
  }
}
