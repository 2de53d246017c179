import type { Router } from '@koa/router'
import { z } from 'zod'
import { asAtelierError, AtelierError, parseInput } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import { sendLines } from '../job-routes.ts'
import type { LauncherHttp } from '../launcher-http.ts'
import {
  imageDigest,
  imageOrder,
  imageReport,
  imageSource,
  type ServerImages,
} from './image-protocol.ts'

const resolution = z.union([z.object({ digest: imageDigest }), z.object({ problem: z.string() })])

/** Serves the images of this server to its node. Without `images`, the routes do not exist. */
export function imageRoutes(router: Router, images: ServerImages | undefined, log: Log): void {
  if (images === undefined) return
  router.post('/images', async (ctx) => {
    ctx.body = await images.apply(parseInput(imageOrder, ctx.request.body))
  })
  // A stream of one line, because a large archive takes longer than the node waits for the headers of a response.
  router.post('/images/digest', (ctx) => {
    const { source } = parseInput(z.object({ source: imageSource }), ctx.request.body)
    async function* lines(): AsyncGenerator<z.input<typeof resolution> | undefined> {
      yield await images?.resolve(source).then(
        (digest) => ({ digest }),
        (error: unknown) => ({ problem: asAtelierError(error).message }),
      )
    }
    sendLines(ctx, { destroy: () => {}, [Symbol.asyncIterator]: lines }, log)
  })
}

/** Returns the client of `imageRoutes`. Its methods also throw LAUNCHER_UNAVAILABLE. */
export function imageClient(http: LauncherHttp): ServerImages {
  const post = { user: '*', method: 'POST' } as const
  async function resolve(source: string): Promise<string> {
    const request = { ...post, body: { source }, signal: new AbortController().signal }
    for await (const result of http.lines('/images/digest', resolution, request)) {
      if ('digest' in result) return result.digest
      throw new AtelierError('IMAGE_UNUSABLE', result.problem)
    }
    throw new AtelierError('LAUNCHER_UNAVAILABLE')
  }
  return {
    resolve: (source) => resolve(source).catch(explainMissingRoute),
    apply: (body) =>
      http
        .json('/images', imageReport, { ...post, body })
        .then(({ value }) => value, explainMissingRoute),
  }
}

function explainMissingRoute(error: unknown): never {
  if (!(error instanceof AtelierError) || error.code !== 'NOT_FOUND') throw error
  const message =
    'Images need a Launcher of this release that runs as root, with a cluster of the type "local".'
  throw new AtelierError('IMAGE_UNUSABLE', message)
}
