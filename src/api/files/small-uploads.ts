import { Readable } from 'node:stream'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { SMALL_UPLOADS } from '../../files/protocol.ts'
import { PackReader, writePack } from '../../system/files/pack.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { fileName, filePath, movedResponse, replaceQuery } from './file-json.ts'
import { separateBody } from './file-servers.ts'
import type { FileDeps } from './files.ts'

const LIMITS = `at most ${SMALL_UPLOADS.files} files with ${formatBytes(SMALL_UPLOADS.bytes)} in total`
const HEAD = '{"files": [{"name": "a/b.csv", "size": 3, "modifiedAt": 1800000000000}]}'

const smallFile = z.object({
  name: fileName,
  size: z.int().min(0),
  modifiedAt: z.int().min(0).max(1e13).optional(),
})
const packHead = z.object({
  files: z.array(z.unknown()).max(SMALL_UPLOADS.files).pipe(z.array(smallFile)),
})

const uploadFiles = {
  id: 'uploadFiles',
  method: 'post',
  path: '/files/uploads',
  summary: 'Upload many small files at once',
  description: `It takes ${LIMITS}. A file that is there already with the same time and content counts as uploaded.`,
  query: { folder: filePath, replace: replaceQuery },
  upload: `One line of JSON such as \`${HEAD}\`, and then the bytes of these files without gaps.`,
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: {
    200: { description: 'The results. Their `path` is the name.', body: movedResponse },
  },
} as const

/** `POST /files/uploads` */
export function smallUploadRoutes(api: Api, deps: FileDeps & AuditedDeps): void {
  api.add('files', uploadFiles, async ({ user, query, ctx }) => {
    const received = separateBody(ctx.req)
    try {
      const reader = new PackReader(received)
      const { files } = packHead.safeParse(await reader.head().catch(() => null)).data ?? {}
      const bytes = files?.reduce((sum, { size }) => sum + size, 0) ?? Infinity
      if (files === undefined || bytes > SMALL_UPLOADS.bytes)
        throw new AtelierError(
          'BAD_REQUEST',
          `The first line must be like ${HEAD}, and name ${LIMITS}.`,
        )
      const body = Readable.from(writePack({ files }, reader.rest()), { objectMode: false })
      const request = { operation: 'upload-files', ask: query, body }
      const items = await deps.fileServers.request(user, movedResponse.shape.items, request)
      for (const [index, { newPath: path }] of items.entries()) {
        const details = { path, bytes: files[index]?.size }
        if (path !== null && index < files.length)
          recordRequest(deps, ctx, { action: 'file.uploaded', user, details })
      }
      return { status: 200, body: { items } }
    } finally {
      received.destroy()
    }
  })
}
