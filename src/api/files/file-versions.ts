import { z } from 'zod'
import type { Api } from '../api.ts'
import { textList, time } from '../response-fields.ts'
import { ENTRY_ERRORS, filePath, namedPathResponse } from './file-json.ts'
import type { FileDeps } from './files.ts'

export interface FileVersionDeps extends FileDeps {
  /** The value of `ides.history_mib`. */
  readonly historyMib: number
}

const OFF_FOR_SITE = 'Your administrator has turned off earlier versions.'
const OFF_FOR_USER = 'You have turned off earlier versions.'
const NO_VERSIONS =
  'This file has no versions. Jupyter and RStudio keep one each time a save replaces the file.'

const isOff = z.boolean().describe('True if you have turned off earlier versions.')

const versionedFiles = z.object({
  items: z.array(
    z.object({
      path: z.string(),
      name: z.string().describe('The path for people.'),
      count: z.int(),
      size: z.number().describe('Of all its versions, in bytes.'),
      keptAt: time.describe('When its last version was kept.'),
      missing: z.boolean().describe('True if no file has this path any more.'),
    }),
  ),
  isOff,
})

const versionList = z.array(
  z.object({
    id: z.string(),
    kind: z
      .enum(['earlier', 'unsaved'])
      .describe('A save in Jupyter has replaced it, or a closed tab has not saved it.'),
    path: z.string().describe('Where it is stored.'),
    savedAt: time,
    size: z.number().describe('In bytes.'),
    summary: z.string().describe('The changes in one sentence.'),
    changes: z
      .array(z.object({ title: z.string(), lines: textList }))
      .describe('From an earlier version to the next one, or from the file to an unsaved version.'),
  }),
)

const listVersionedFiles = {
  id: 'listVersionedFiles',
  method: 'get',
  path: '/files/history',
  summary: 'List your files that have unsaved or earlier versions',
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The files, the last changed first.',
      body: versionedFiles.extend({
        maxBytes: z
          .number()
          .describe('The most space for earlier versions; 0 if the site keeps none.'),
      }),
    },
  },
} as const

const configureHistory = {
  id: 'configureHistory',
  method: 'put',
  path: '/files/history',
  summary: 'Turn earlier versions off or on',
  body: z.strictObject({ isOff }),
  errors: ENTRY_ERRORS,
  responses: { 204: { description: 'The next save follows the setting.' } },
} as const

const clearHistory = {
  id: 'clearHistory',
  method: 'delete',
  path: '/files/history',
  summary: 'Delete earlier versions for good',
  query: { path: filePath.optional().describe('The file. Default: all files.') },
  errors: ENTRY_ERRORS,
  responses: { 204: { description: 'They are deleted. Unsaved versions stay.' } },
} as const

const listFileVersions = {
  id: 'listFileVersions',
  method: 'get',
  path: '/files/versions',
  summary: 'List the unsaved and earlier versions of a file, which may be gone',
  query: { path: filePath },
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description: 'Unsaved versions, then earlier ones, each newest first.',
      body: z.object({
        items: versionList,
        notes: textList.describe('What you should know about the list, in sentences.'),
      }),
    },
  },
} as const

const copyFileVersion = {
  id: 'copyFileVersion',
  method: 'post',
  path: '/files/versions/copy',
  summary: 'Copy a version of a file',
  description: 'The copy is beside the file, or in your home if that folder is gone or closed.',
  body: z.strictObject({ path: filePath, id: z.string().max(100) }),
  errors: ENTRY_ERRORS,
  responses: { 201: { description: 'The copy.', body: namedPathResponse } },
} as const

/** Routes for the versions that Jupyter keeps in the user's home. */
export function fileVersionRoutes(api: Api, { fileServers, historyMib }: FileVersionDeps): void {
  api.add('read', listVersionedFiles, async ({ user }) => {
    const request = { operation: 'versioned-files', ask: {} }
    const files = await fileServers.request(user, versionedFiles, request)
    return { status: 200, body: { ...files, maxBytes: historyMib * 2 ** 20 } }
  })
  api.add('files', configureHistory, async ({ user, body: ask }) => {
    await fileServers.request(user, z.null(), { operation: 'configure-history', ask })
    return { status: 204 }
  })
  api.add('files', clearHistory, async ({ user, query: ask }) => {
    await fileServers.request(user, z.null(), { operation: 'clear-history', ask, isLong: true })
    return { status: 204 }
  })
  api.add('files', listFileVersions, async ({ user, query: ask }) => {
    const schema = z.object({ items: versionList, isOff })
    const versions = await fileServers.request(user, schema, { operation: 'versions', ask })
    const { items } = versions
    const off = historyMib === 0 ? [OFF_FOR_SITE] : versions.isOff ? [OFF_FOR_USER] : []
    const notes = off.length === 0 && items.length === 0 ? [NO_VERSIONS] : off
    return { status: 200, body: { items, notes } }
  })
  api.add('files', copyFileVersion, async ({ user, body: ask }) => {
    const request = { operation: 'copy-version', ask, isLong: true }
    return { status: 201, body: await fileServers.request(user, namedPathResponse, request) }
  })
}
