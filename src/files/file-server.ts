import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { Readable } from 'node:stream'
import { asAtelierError } from '../errors.ts'
import { type Bytes, readPath, shownText } from './path-text.ts'
import { FileBin } from './bin.ts'
import { createFolder, renameFile } from './changes.ts'
import { type ContentQuery, openContent } from './file-content.ts'
import { archiveFolder } from './folder-archive.ts'
import { FolderListing } from './folder-listing.ts'
import { closeHome } from './home-access.ts'
import type {
  BinQuery,
  Erasure,
  FolderQuery,
  PackQuery,
  Relocation,
  Removal,
  Restoration,
  Script,
  SessionRemoval,
  SmallUploads,
  UploadPart,
  UploadLocation,
} from './protocol.ts'
import { packPublication } from './publishing/pack-publication.ts'
import { Relocations } from './relocation.ts'
import { SavedSessions } from './saved-sessions.ts'
import { runScript } from './scripts.ts'
import { receiveFiles } from './small-uploads.ts'
import { Uploads } from './uploads.ts'
import { VersionStore } from './versions/store.ts'
import { Versions } from './versions/versions.ts'

/** Operations whose paths and other arguments are in the query, which is long for many paths. */
const HEADER_BYTES = 1024 * 1024

/** The account and the folders of a file server. */
interface FileServerDeps {
  readonly home: Bytes
  readonly dataHome: Bytes
  readonly uid: number
  /** The environment of scripts. */
  readonly environment: NodeJS.ProcessEnv
  /** Called when a node begins to use the server. */
  readonly onUsed: () => void
  /** Called when the last node that uses the server has left. */
  readonly onUnused: () => void
}

type HttpResponse = (
  request: IncomingMessage,
  response: ServerResponse,
  ask: never,
) => Promise<void>

/**
 * Serves the files of the account that runs it to nodes, over HTTP on a unix socket. The path names an operation, and
 * the query has its arguments as JSON. Every file operation has the permissions of the account, and only those.
 */
export function fileServer(deps: FileServerDeps): Server {
  const { home, dataHome, uid, environment, onUsed, onUnused } = deps
  const listing = new FolderListing({ home })
  const bin = new FileBin({ home, dataHome, uid })
  const savedSessions = new SavedSessions({ bin, home })
  const uploads = new Uploads({ bin })
  const relocations = new Relocations({ bin, home })
  const store = new VersionStore({ home })
  const versions = new Versions({ store, home })
  let holders = 0
  const operations: Readonly<Record<string, HttpResponse>> = {
    list: json((ask: FolderQuery) => listing.list(ask)),
    'close-home': json(() => closeHome(home)),
    'create-folder': json(createFolder),
    rename: json(async (ask: { readonly path: string; readonly name: string }) => {
      const renamed = await renameFile(ask)
      await store.follow([[readPath(ask.path), readPath(renamed.path)]])
      return renamed
    }),
    move: json(async (ask: Relocation) => {
      const results = await relocations.move(ask)
      await store.follow(
        results.flatMap(({ path, newPath }) =>
          newPath === null ? [] : [[readPath(path), readPath(newPath)] as const],
        ),
      )
      return results
    }),
    copy: json((ask: Relocation) => relocations.copy(ask)),
    remove: json((ask: Removal) => bin.remove(ask)),
    // Nodes of release 0.5.0 send no limit, and expect only the entries.
    bin: json((ask: BinQuery) => (ask.limit === undefined ? bin.list(ask) : bin.page(ask))),
    restore: json((ask: Restoration) => bin.restore(ask)),
    erase: json((ask: Erasure) => bin.erase(ask)),
    'saved-sessions': json(() => savedSessions.ids()),
    'remove-session': json((ask: SessionRemoval) => savedSessions.remove(ask)),
    'removed-session': json((ask: { readonly path: string }) => savedSessions.settingsOf(ask)),
    'restore-session': json((ask: { readonly path: string; readonly id: string }) =>
      savedSessions.restore(ask),
    ),
    'versioned-files': json(() => versions.files()),
    versions: json((ask: { readonly path: string }) => versions.of(ask)),
    'copy-version': json((ask: Parameters<Versions['copy']>[0]) => versions.copy(ask)),
    'clear-history': json((ask: { readonly path?: string }) => versions.clear(ask)),
    'configure-history': json((ask: { readonly isOff: boolean }) => versions.configure(ask)),
    'upload-state': json((ask: UploadLocation) => uploads.state(ask)),
    'cancel-upload': json((ask: UploadLocation) => uploads.cancel(ask)),
    upload: async (request, response, ask: UploadPart) =>
      send(response, await uploads.receive(ask, request)),
    'upload-files': async (request, response, ask: SmallUploads) =>
      send(response, await receiveFiles(ask, request, bin)),
    read: async (_request, response, ask: ContentQuery) => {
      const { status, headers, body, length } = await openContent(ask)
      response.writeHead(status, headers)
      if (body === null) return void response.end()
      let sent = 0
      body.on('data', (chunk: Buffer) => (sent += chunk.length))
      await pipeline(body, response, { end: false })
      // If the file has become shorter, the client must not wait for the rest.
      if (sent < length) response.destroy()
      else response.end()
    },
    archive: async (_request, response, ask: { readonly path: string }) => {
      const archive = await archiveFolder(ask)
      response.writeHead(200)
      await pipeline(Readable.from(archive, { objectMode: false }), response)
    },
    pack: async (_request, response, ask: PackQuery) => {
      const pack = await packPublication(ask, shownText(home))
      response.writeHead(200)
      await pipeline(Readable.from(pack, { objectMode: false }), response)
    },
    run: async (_request, response, ask: Script) => {
      response.writeHead(200).flushHeaders()
      await runScript(ask, { inherited: environment, output: response })
    },
    // The node keeps this response open for as long as it needs the server.
    hold: async (_request, response) => {
      holders += 1
      onUsed()
      response.writeHead(200).flushHeaders()
      response.once('close', () => {
        holders -= 1
        if (holders === 0) onUnused()
      })
    },
  }
  return createServer({ maxHeaderSize: HEADER_BYTES, requestTimeout: 0 }, (request, response) => {
    const [path = '', query = ''] = (request.url ?? '').slice(1).split('?')
    const operation = Object.hasOwn(operations, path) ? operations[path] : undefined
    if (operation === undefined) return void response.writeHead(404).end()
    const ask = query === '' ? {} : (JSON.parse(decodeURIComponent(query)) as object)
    operation(request, response, ask as never).catch((thrown: unknown) => {
      // A response that has begun can only break off, so that the client notices.
      if (response.headersSent) return void response.destroy()
      const { status, code, message } = asAtelierError(thrown)
      response.statusCode = status
      send(response, { code, message })
    })
  })
}

function json<T>(run: (ask: T) => Promise<unknown>): HttpResponse {
  return async (_request, response, ask) => send(response, await run(ask as T))
}

function send(response: ServerResponse, body: unknown): void {
  response.setHeader('content-type', 'application/json')
  response.end(JSON.stringify(body ?? null))
}
