import type { Readable } from 'node:stream'
import type { Context } from 'koa'
import { z } from 'zod'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import { optionalText } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { queryPosition } from '../request-fields.ts'
import { ENTRY_ERRORS, fileName, filePath, replaceQuery, uploadResponse } from './file-json.ts'
import { separateBody } from './file-servers.ts'
import type { FileDeps } from './files.ts'

const FILE = 'application/octet-stream'

const FILE_HEADERS = {
  'Content-Disposition': 'The name for the downloaded file.',
  'Accept-Ranges': 'Clients may ask for a part of the file.',
  ETag: 'Changes with the file. If-Range accepts it.',
}

const BYTES = { [FILE]: 'Its bytes.', 'image/*': 'Those of a picture.' }

const readFile = {
  id: 'readFile',
  method: 'get',
  path: '/files/content',
  summary: 'Read a file or a part of it',
  description: 'A client that has lost its connection can continue with Range and If-Range.',
  query: { path: filePath },
  headers: {
    range: optionalText.describe('One range of bytes, as in RFC 9110.'),
    'if-range': optionalText.describe('Send the whole file if it no longer has this ETag.'),
  },
  errors: ENTRY_ERRORS,
  responses: {
    200: { description: 'The file.', headers: FILE_HEADERS, texts: BYTES },
    206: {
      description: 'The part of the file.',
      headers: { ...FILE_HEADERS, 'Content-Range': 'The place of the part.' },
      texts: BYTES,
    },
    416: { description: 'The file is shorter.', texts: { [FILE]: 'Empty.' } },
  },
} as const

const downloadFolder = {
  id: 'downloadFolder',
  method: 'get',
  path: '/files/archive',
  summary: 'Download a folder as a ZIP archive',
  description: 'Links to files become copies, and links to folders stay links.',
  query: { path: filePath },
  errors: ENTRY_ERRORS,
  responses: {
    200: {
      description: 'The archive, which is made while it is sent.',
      headers: { 'Content-Disposition': 'The name for the archive.' },
      texts: { 'application/zip': 'A ZIP archive.' },
    },
  },
} as const

const id = z
  .string()
  .regex(/^[A-Za-z0-9_-]{8,64}$/, 'must be 8 to 64 letters, digits, - and _')
  .describe('Chosen by the client: the same for all parts of a file, and new for another file.')
const place = {
  folder: filePath,
  name: fileName.describe('May begin with folders, as in `a/b.csv`. Missing ones are created.'),
}

const UPLOAD_ERRORS = [
  'FILE_NOT_FOUND',
  'FILE_CLOSED',
  'FILE_EXISTS',
  'FOLDER_NOT_FOUND',
  'UPLOAD_OFFSET',
  'DISK_FULL',
  'LAUNCHER_UNAVAILABLE',
] as const

const getUpload = {
  id: 'getUpload',
  method: 'get',
  path: '/files/uploads/{id}',
  summary: 'Find out where to continue an upload',
  description: 'Ends a part that the server is still receiving.',
  params: { id },
  query: place,
  errors: UPLOAD_ERRORS,
  responses: { 200: { description: 'The state.', body: uploadResponse } },
} as const

const uploadFile = {
  id: 'uploadFile',
  method: 'put',
  path: '/files/uploads/{id}',
  summary: 'Upload a file or a part of it',
  description:
    'The file appears under its name when it is complete. Any node can continue an upload. An incomplete upload is kept for a week.',
  params: { id },
  query: {
    ...place,
    size: queryPosition().describe('The size of the whole file, in bytes.'),
    offset: queryPosition().describe('Where this part starts.'),
    replace: replaceQuery,
    modifiedAt: z
      .string()
      .regex(/^\d{1,13}$/)
      .optional()
      .describe('The time of the file, in ms since 1970.'),
  },
  upload: 'The bytes of the file from `offset`, or only some of them.',
  errors: [...UPLOAD_ERRORS, 'BIN_MISSING'],
  responses: { 200: { description: 'The new state.', body: uploadResponse } },
} as const

const cancelUpload = {
  id: 'cancelUpload',
  method: 'delete',
  path: '/files/uploads/{id}',
  summary: 'Delete an incomplete upload',
  params: { id },
  query: place,
  errors: UPLOAD_ERRORS,
  responses: { 204: { description: 'It is deleted.' } },
} as const

/** Sends and receives files of any size. The client's speed determines that of reading and writing. */
export function transferRoutes(api: Api, deps: FileDeps & AuditedDeps): void {
  const { fileServers } = deps
  api.add('files', readFile, async ({ user, query: { path }, headers, ctx }) => {
    const ask = { path, range: headers.range, ifRange: headers['if-range'] }
    const answer = await fileServers.open(user, { operation: 'read', ask })
    const { statusCode, headers: received, body } = answer
    const kept = ['accept-ranges', 'content-length', 'content-range', 'etag', 'last-modified']
    const known = kept.flatMap((name) => {
      const value = received[name]
      return typeof value === 'string' ? [[name, value]] : []
    })
    const name = lastName(path)
    if (statusCode !== 416) {
      const details = {
        path,
        bytes: Number(received['content-length']),
        range: received['content-range'],
      }
      recordRequest(deps, ctx, { action: 'file.downloaded', user, details })
    }
    return {
      status: statusCode === 206 ? 206 : statusCode === 416 ? 416 : 200,
      headers: { ...(Object.fromEntries(known) as Record<string, string>), ...harmless(name) },
      text: { type: pictureType(name) ?? FILE, content: whole(body, ctx) },
    }
  })
  api.add('files', downloadFolder, async ({ user, query, ctx }) => {
    const { body } = await fileServers.open(user, { operation: 'archive', ask: query })
    recordRequest(deps, ctx, {
      action: 'file.downloaded',
      user,
      details: { ...query, archive: true },
    })
    const headers = harmless(`${lastName(query.path) || 'files'}.zip`)
    return { status: 200, headers, text: { type: 'application/zip', content: whole(body, ctx) } }
  })
  api.add('files', getUpload, async ({ user, params, query }) => {
    const request = { operation: 'upload-state', ask: { ...params, ...query } }
    return { status: 200, body: await fileServers.request(user, uploadResponse, request) }
  })
  api.add('files', uploadFile, async ({ user, params, query, ctx }) => {
    const { modifiedAt, ...rest } = query
    const time = modifiedAt === undefined ? {} : { modifiedAt: Number(modifiedAt) }
    const ask = { ...params, ...rest, ...time }
    const body = separateBody(ctx.req)
    try {
      const request = { operation: 'upload', ask, body }
      const state = await fileServers.request(user, uploadResponse, request)
      const details = { path: state.path, bytes: query.size }
      if (state.path !== null) recordRequest(deps, ctx, { action: 'file.uploaded', user, details })
      return { status: 200, body: state }
    } finally {
      body.destroy()
    }
  })
  api.add('files', cancelUpload, async ({ user, params, query }) => {
    const request = { operation: 'cancel-upload', ask: { ...params, ...query } }
    await fileServers.request(user, z.null(), request)
    return { status: 204 }
  })
}

/**
 * Returns headers with which a file cannot act as a page of Atelier: a browser saves it, and an SVG or HTML file that is
 * shown nevertheless has no scripts and no origin.
 */
function harmless(name: string): Record<string, string> {
  const plain = name.replaceAll(/[^\x20-\x7e]|["\\%]/g, '_')
  const exact = encodeURIComponent(name).replaceAll(
    /['()*]/g,
    (letter) => `%${letter.charCodeAt(0).toString(16)}`,
  )
  return {
    'Cache-Control': 'private, no-cache',
    'Content-Disposition': `attachment; filename="${plain}"; filename*=UTF-8''${exact}`,
    'Content-Security-Policy': "sandbox; default-src 'none'; style-src 'unsafe-inline'",
  }
}

function lastName(path: string): string {
  const text = path.startsWith('/') ? path : Buffer.from(path.slice(7), 'base64url').toString()
  return text.replace(/\/+$/, '').split('/').at(-1) ?? ''
}

/** If the file server breaks off, the response must not look complete or wait for ever. */
function whole(body: Readable, { res }: Context): Readable {
  return body.once('error', () => res.destroy())
}

/** The types of pictures that browsers show, by the extensions of their files. */
const PICTURE_TYPES: Readonly<Record<string, string>> = {
  avif: 'image/avif',
  bmp: 'image/bmp',
  gif: 'image/gif',
  ico: 'image/x-icon',
  jpeg: 'image/jpeg',
  jpg: 'image/jpeg',
  png: 'image/png',
  svg: 'image/svg+xml',
  webp: 'image/webp',
}

/** Returns the media type of a picture by its name; undefined for other files. */
function pictureType(name: string): string | undefined {
  const extension = /\.([a-z]+)$/i.exec(name)?.[1]?.toLowerCase() ?? ''
  return Object.hasOwn(PICTURE_TYPES, extension) ? PICTURE_TYPES[extension] : undefined
}
