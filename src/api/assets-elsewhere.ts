import type { IncomingMessage } from 'node:http'
import { extname } from 'node:path'
import type { Middleware } from 'koa'
import { FailureLimit, RateLimit } from './rate-limit.ts'
import { ASSET_CACHING } from './pages.ts'

/** Access to assets that this node does not have. */
export interface AssetDeps {
  readonly peerAssets: {
    /** Returns an asset that was fetched before. */
    kept(name: string): Buffer | undefined
    /** Fetches an asset from the other nodes; undefined if none has it. */
    find(name: string): Promise<Buffer | undefined>
  }
  /** True for a request that another node has sealed. */
  readonly isFromPeer: (request: IncomingMessage) => boolean
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
}

/** Vite's file names: name, hash and extension. */
const ASSET = /^\/assets\/(\w[\w.-]{0,99}-[\w-]{8}\.[a-z\d]{2,5})$/
/**
 * Failed look-ups per minute and client. Without this limit, clients could make nodes search for
 * made-up names without signing in.
 */
const IN_VAIN = 60

/**
 * Serves missing files below `/assets/` from other nodes. During an upgrade, a page can come from
 * one node and its scripts from another. A request from another node causes no search, to avoid
 * loops.
 */
export function assetsElsewhere({ peerAssets, isFromPeer, clientOf }: AssetDeps): Middleware {
  const failures = new FailureLimit({
    limit: new RateLimit({ perMinute: () => IN_VAIN }),
    clientOf,
  })
  return async (ctx, next) => {
    const name = ASSET.exec(ctx.path)?.[1]
    if (name === undefined) return next()
    try {
      await next()
    } catch (error) {
      if (!isNotFound(error)) throw error
      const search = async () =>
        isFromPeer(ctx.req) ? undefined : failures.guard(ctx, () => peerAssets.find(name))
      const asset = peerAssets.kept(name) ?? (await search())
      if (asset === undefined) throw error
      ctx.set('Cache-Control', ASSET_CACHING)
      ctx.type = extname(name)
      ctx.body = asset
    }
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof Error && 'status' in error && error.status === 404
}
