import { bodyParser } from '@koa/bodyparser'
import type { Context } from 'koa'
import { z } from 'zod'
import type { AuditAction } from '../../audit/audit-event.ts'
import { asAtelierError } from '../../errors.ts'
import type { Moved } from '../../files/protocol.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { unreadableBody } from '../middleware.ts'
import { queryInteger } from '../request-fields.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'
import {
  binResponse,
  ENTRY_ERRORS,
  fileName,
  filePath,
  folderResponse,
  movedResponse,
  namedPathResponse,
} from './file-json.ts'
import { type FileServers, splitPaths } from './file-servers.ts'
import type { SessionBin } from './session-bin.ts'

export interface FileDeps {
  readonly fileServers: Pick<FileServers, 'request' | 'open'>
}

interface HomeDeps {
  /** False if no other user sees a home, as with one account or in pods. */
  readonly sharesHomes: boolean
  readonly sessionBin: Pick<SessionBin, 'collect' | 'restore'>
}

const MAX_ENTRIES = 2000
const MAX_BIN_ENTRIES = 10_000

const yesOrNo = z.enum(['true', 'false'])

const listFiles = {
  id: 'listFiles',
  method: 'get',
  path: '/files',
  summary: 'List a folder on the server, as your account sees it',
  query: {
    path: filePath.optional().describe('Default: your home directory.'),
    offset: queryInteger(0, 999_999_999, 0).describe('The first entry, counted from 0.'),
    limit: queryInteger(1, MAX_ENTRIES, MAX_ENTRIES).describe('The number of entries.'),
    sort: z.enum(['name', 'size', 'modifiedAt']).default('name'),
    descending: yesOrNo.default('false'),
    hidden: yesOrNo.default('true').describe('Whether to list names that begin with a dot.'),
    filter: z.string().max(255).default('').describe('Text that the names contain.'),
  },
  errors: ['FOLDER_NOT_FOUND', 'FOLDER_CLOSED', 'LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The folder.', body: folderResponse } },
} as const

const paths = z.object({ paths: z.array(filePath).min(1).max(1000) })
/** Takes that many paths of the greatest length. */
const readBody = bodyParser({ enableTypes: ['json'], jsonLimit: '6mb', onError: unreadableBody })

const createFolder = {
  id: 'createFolder',
  method: 'post',
  path: '/files/folders',
  summary: 'Create a folder',
  body: z.object({
    folder: filePath,
    name: fileName.describe('May name several folders, as in `a/b`. Missing ones are created too.'),
  }),
  errors: ENTRY_ERRORS,
  responses: { 201: { description: 'The folder.', body: namedPathResponse } },
} as const

const closeHome = {
  id: 'closeHome',
  method: 'post',
  path: '/files/close-home',
  summary: 'Close your home directory to other users',
  description: 'It changes only the mode of the directory itself, which protects all files in it.',
  errors: ['FILE_CLOSED', 'LAUNCHER_UNAVAILABLE'],
  responses: { 204: { description: 'The home directory is closed.' } },
} as const

const renameFile = {
  id: 'renameFile',
  method: 'post',
  path: '/files/rename',
  summary: 'Rename a file or folder',
  body: z.object({ path: filePath, name: fileName }),
  errors: ENTRY_ERRORS,
  responses: { 200: { description: 'Its new name and path.', body: namedPathResponse } },
} as const

const relocation = {
  method: 'post',
  description: 'Each file or folder arrives completely, or nothing of it changes.',
  readBody,
  body: paths.extend({
    folder: filePath.describe('The folder that gets them. It may be on another file system.'),
    ifExists: z
      .enum(['refuse', 'keepBoth', 'replace'])
      .default('refuse')
      .describe(
        'What to do if the folder has the name already: report FILE_EXISTS, add a number to the new name, or put the old entry into the bin.',
      ),
  }),
  errors: ['FILE_NOT_FOUND', 'FILE_CLOSED', 'FOLDER_NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The results.', body: movedResponse } },
} as const

const moveFiles = {
  ...relocation,
  id: 'moveFiles',
  path: '/files/move',
  summary: 'Move files and folders into a folder',
} as const

const copyFiles = {
  ...relocation,
  id: 'copyFiles',
  path: '/files/copy',
  summary: 'Copy files and folders into a folder',
} as const

const removeFiles = {
  id: 'removeFiles',
  method: 'post',
  path: '/files/remove',
  summary: 'Move files and folders to the bin, or delete them for good',
  description: 'Their new paths restore them.',
  readBody,
  body: paths.extend({
    forGood: z.boolean().default(false).describe('Whether to delete them without the bin.'),
  }),
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The results.', body: movedResponse } },
} as const

const listBin = {
  id: 'listBin',
  method: 'get',
  path: '/files/bin',
  summary: 'List the files in your bin, last removed first',
  query: {
    near: filePath
      .optional()
      .describe(
        'A folder. In a team folder, list its bin instead. On another file system, list that bin too.',
      ),
    offset: queryInteger(0, 999_999_999, 0).describe('The first entry, counted from 0.'),
    limit: queryInteger(1, MAX_BIN_ENTRIES, 1000).describe('The number of entries.'),
    filter: z
      .string()
      .max(255)
      .default('')
      .describe('Text that the name or the earlier path contains.'),
  },
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'A page of the bin.', body: binResponse } },
} as const

const restoreFiles = {
  id: 'restoreFiles',
  method: 'post',
  path: '/files/restore',
  summary: 'Move files and folders from the bin back to their places',
  description: 'The saved state of a removed session returns as a stopped session with a new id.',
  readBody,
  body: paths.extend({
    keepBoth: z.boolean().optional().describe('Whether to add a number to a name that is taken.'),
  }),
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The results.', body: movedResponse } },
} as const

const eraseFiles = {
  id: 'eraseFiles',
  method: 'post',
  path: '/files/erase',
  summary: 'Delete files and folders in the bin for good',
  readBody,
  body: paths.extend({
    removedUntil: z.iso
      .datetime({ offset: true })
      .optional()
      .describe(
        'The latest `removedAt` that you have seen. An entry that has taken one of the paths since then stays.',
      ),
  }),
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The results.', body: movedResponse } },
} as const

/** A file server of release 0.5.0 sends only entries. */
const binPage = z.union([binResponse, binResponse.shape.items.transform((items) => ({ items }))])

interface PathsRequest {
  readonly user: string
  readonly body: { readonly paths: readonly string[]; readonly folder?: string }
  readonly ctx: Context<SignedIn>
}

/** Lists and changes files with the permissions of the user's account. */
export function fileRoutes(api: Api, deps: FileDeps & AuditedDeps & HomeDeps): void {
  const { fileServers, sharesHomes, sessionBin } = deps
  api.add('read', listFiles, async ({ user, query }) => {
    const ask = {
      ...query,
      descending: query.descending === 'true',
      hidden: query.hidden === 'true',
    }
    const request = { operation: 'list', ask }
    const { isOpenHome, ...folder } = await fileServers.request(user, folderResponse, request)
    return { status: 200, body: { ...folder, ...(sharesHomes && isOpenHome && { isOpenHome }) } }
  })
  api.add('files', closeHome, async ({ user }) => {
    if (sharesHomes) await fileServers.request(user, z.null(), { operation: 'close-home', ask: {} })
    return { status: 204 }
  })
  api.add('files', createFolder, async ({ user, body: ask }) => {
    const request = { operation: 'create-folder', ask }
    return { status: 201, body: await fileServers.request(user, namedPathResponse, request) }
  })
  api.add('files', renameFile, async ({ user, body: ask, ctx }) => {
    const body = await fileServers.request(user, namedPathResponse, { operation: 'rename', ask })
    const details = { paths: [ask.path], count: 1, to: body.path }
    recordRequest(deps, ctx, { action: 'file.moved', user, details })
    return { status: 200, body }
  })
  api.add('read', listBin, async ({ user, query }) => {
    // The bin must also open without the database.
    await sessionBin.collect(user).catch(() => undefined)
    const request = { operation: 'bin', ask: query, isLong: true }
    return { status: 200, body: await fileServers.request(user, binPage, request) }
  })
  /** Runs an operation on several paths. With an `action`, it records the paths for which that worked. */
  const move = async (
    operation: string,
    { user, body: ask, ctx }: PathsRequest,
    action?: AuditAction,
  ) => {
    const record = (paths: readonly string[], more: object = {}) => {
      if (action === undefined || paths.length === 0) return
      recordRequest(deps, ctx, {
        action,
        user,
        details: { paths, count: paths.length, to: ask.folder, ...more },
      })
    }
    const items: Moved[] = []
    for (const part of splitPaths(ask.paths)) {
      const request = { operation, ask: { ...ask, paths: part }, isLong: true }
      const results = await fileServers
        .request(user, movedResponse.shape.items, request)
        .catch((error: unknown) => {
          // The file server may have handled some paths before it failed.
          const { status, code } = asAtelierError(error)
          if (status >= 500) record(part, { result: code })
          throw error
        })
      record(results.filter(({ problem }) => problem === null).map(({ path }) => path))
      items.push(...results)
    }
    return { status: 200, body: { items } } as const
  }
  api.add('files', moveFiles, (request) => move('move', request, 'file.moved'))
  api.add('files', copyFiles, (request) => move('copy', request, 'file.copied'))
  api.add('files', removeFiles, (request) =>
    move('remove', request, request.body.forGood ? 'file.deleted' : undefined),
  )
  api.add('files', restoreFiles, async (request) => {
    const { user, origin, body } = request
    const sessions: (Moved | undefined)[] = []
    for (const path of body.paths) sessions.push(await sessionBin.restore(user, path, origin))
    const paths = body.paths.filter((_, index) => sessions[index] === undefined)
    const files = (
      await move('restore', { ...request, body: { ...body, paths } })
    ).body.items.values()
    return {
      status: 200,
      body: { items: sessions.flatMap((session) => session ?? files.next().value ?? []) },
    }
  })
  api.add('files', eraseFiles, (request) => move('erase', request, 'file.deleted'))
}
